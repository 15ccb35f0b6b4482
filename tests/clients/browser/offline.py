"""Opens an exported page without a network, and counts the frames that its scripts ask for."""

COUNT_FRAMES = """const ask = requestAnimationFrame; window.frames_asked = 0;
    window.requestAnimationFrame = next => (window.frames_asked++, ask(next));
    window.frames_during = async count => {
        const before = window.frames_asked;
        while (count--) await new Promise(ask);
        return window.frames_asked - before;
    };"""


def exported(test, notebook, **options):
    window = test.browser.new_context(offline=True, **options)
    test.addCleanup(window.close)
    window.add_init_script(COUNT_FRAMES)
    page = window.new_page()
    page.goto(notebook.with_suffix(".html").as_uri())
    return page
