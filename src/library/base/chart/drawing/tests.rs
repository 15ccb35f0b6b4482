use super::*;
use crate::content::Svg;
use base64::{Engine, engine::general_purpose::STANDARD};
use plotters::prelude::*;

/// Draws each kind of element, enlarged by `scale`.
fn sample<DB: Canvas>(area: &DrawingArea<DB, Shift>, scale: i32) -> Result<(), Failure<DB>> {
    prepare_font();
    let (at, width) = (|x: i32, y: i32| (x * scale, y * scale), scale.unsigned_abs());
    area.draw(&Rectangle::new([at(5, 5), at(40, 30)], RED.mix(0.5).filled()))?;
    area.draw(&Rectangle::new([at(45, 5), at(60, 30)], BLACK.stroke_width(width)))?;
    area.draw(&Circle::new(at(80, 20), 10 * scale, BLUE.filled()))?;
    area.draw(&Polygon::new([at(5, 40), at(40, 40), at(20, 70)], GREEN))?;
    area.draw(&PathElement::new(
        [at(50, 40), at(70, 70), at(90, 40)],
        BLACK.stroke_width(2 * width),
    ))?;
    let font = ("serif", 31 * scale).into_font().transform(FontTransform::Rotate270);
    area.draw_text("a < b", &font.color(&BLACK), at(100, 78))
}

fn figure() -> SVGWrapper {
    evcxr_figure((140, 80), |root| Ok(sample(&root, 1)?))
}

fn svg_in(bundle: &Bundle) -> String {
    let encoded = figure::encoded_svg(bundle.text("text/html").unwrap()).unwrap();
    String::from_utf8(STANDARD.decode(encoded).unwrap()).unwrap()
}

#[test]
fn the_png_is_what_plotters_would_have_drawn_on_a_bitmap() {
    struct Direct;
    impl Picture for Direct {
        fn size(&self) -> (u32, u32) {
            (280, 160)
        }
        fn words(&self) -> String {
            String::new()
        }
        fn caption(&self) -> Option<String> {
            None
        }
        fn draw<DB: Canvas>(&self, area: &DrawingArea<DB, Shift>) -> Result<Vec<Tip>, Failure<DB>> {
            area.fill(&WHITE)?;
            sample(area, 2).map(|()| vec![])
        }
    }
    let redrawn = STANDARD.decode(figure().bundle().text("image/png").unwrap()).unwrap();
    assert!(redrawn == figure::png(&Direct));
}

#[test]
fn the_page_gets_an_image_with_a_background_and_a_description() {
    let bundle = figure().style("width: 60%").bundle();
    let html = bundle.text("text/html").unwrap();
    assert_eq!(bundle.text("text/plain"), Some("A drawing: a < b."));
    assert!(
        html.contains("<img alt=\"A drawing: a &lt; b.\" width=\"140\"") && !html.contains("<svg")
    );
    assert!(html.contains("<div style=\"width: 60%\">"));
    assert!(svg_in(&bundle).contains(&format!("/svg\">{BACKGROUND}\n<rect")));
}

#[test]
fn only_the_svg_of_plotters_is_redrawn() {
    let mut svg = String::new();
    sample(&SVGBackend::with_string(&mut svg, (140, 80)).into_drawing_area(), 1).unwrap();
    let bundle = Svg(&svg).bundle();
    assert!(bundle.has("image/png") && bundle.text("image/svg+xml") == Some(&svg));

    for (old, new) in [("<circle", "<ellipse"), ("0 0 140", "0 0 70"), (" opacity=", " class=")] {
        assert!(of_svg(&svg.replace(old, new)).is_none(), "{new}");
    }
    assert!((0..svg.trim_end().len()).all(|length| of_svg(&svg[..length]).is_none()));
}

#[test]
fn an_embedded_bitmap_is_drawn() {
    let plain = evcxr_figure((4, 4), |root| Ok(root.fill(&RED)?)).bundle();
    let mut bitmap = vec![];
    let mut encoder = png::Encoder::new(&mut bitmap, 1, 1);
    encoder.set_color(png::ColorType::Rgb);
    encoder.write_header().unwrap().write_image_data(&[255, 0, 0]).unwrap();
    let svg = format!(
        "<svg width=\"4\" height=\"4\" viewBox=\"0 0 4 4\" xmlns=\"http://www.w3.org/2000/svg\">\n\
         <image x=\"0\" y=\"0\" width=\"4\" height=\"4\" href=\"data:png;base64,{}\"/>\n</svg>",
        STANDARD.encode(bitmap)
    );
    assert_eq!(of_svg(&svg).unwrap().text("image/png"), plain.text("image/png"));
}

#[test]
fn a_drawing_of_any_size_or_with_control_characters_is_shown() {
    prepare_font();
    let wide = evcxr_figure((100_000, 1), |root| {
        root.draw(&Circle::new((0, 0), 1_000_000, BLACK.filled()))?;
        Ok(root.draw_text("a\u{7}b", &("sans-serif", 12).into(), (0, 0))?)
    });
    let bundle = wide.bundle();
    assert!(bundle.has("image/png") && svg_in(&bundle).contains("\nab\n"));
    assert!(evcxr_figure((0, 0), |_| Ok(())).bundle().has("text/html"));
}
