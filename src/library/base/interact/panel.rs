//! Controls and their figure in a running notebook: widgets, and an output that is updated.

use super::controls::Part;
use super::model::{Model, merge};
use super::record::{below_widget, played};
use crate::cell;
use crate::display::doubts::doubted;
use crate::display::{self, Bundle, Handle};
use crate::text::{content, escape};
use crate::tools::doubt::gathered;
use serde_json::{Value, json};
use std::cell::RefCell;
use std::rc::Rc;

type Draw = Box<dyn FnMut(&[usize]) -> Bundle>;

/// The controls, their positions and their figure.
struct Panel {
    parts: Vec<Part>,
    at: Vec<usize>,
    draw: Draw,
    figure: Handle,
    /// The figure for the initial positions.
    first: Bundle,
    board: Board,
}

/// The box that contains the controls.
struct Board {
    model: Model,
    rows: Vec<String>,
    /// A copy of the figure, for a page in which the one below the box no longer changes.
    figure: Option<Model>,
}

/// Shows the controls and the figure for their initial positions.
pub fn show(parts: Vec<Part>, mut figure: Draw) {
    // A doubt belongs to one position, and goes away with its figure.
    let mut draw: Draw = Box::new(move |at| {
        let (drawn, doubts) = gathered(|| figure(at));
        doubted(drawn, &doubts)
    });
    let at: Vec<usize> = parts.iter().map(|part| part.at).collect();
    // Draw before opening any widget, so that a panic ends the cell like any other panic.
    let first = below_widget(titled(&parts, &at, draw(&at)));
    let (models, board) = models(&parts);
    display::display(board.view(&parts));
    let figure = display::display(first.clone());
    let panel = Rc::new(RefCell::new(Panel { parts, at, draw, figure, first, board }));
    for (part, (widget, play)) in models.into_iter().enumerate() {
        for (is_play, model) in [(false, Some(&widget)), (true, play.as_ref())] {
            let Some(model) = model else { continue };
            // A slider and its play button follow each other.
            let other = if is_play { Some(widget.clone()) } else { play.clone() };
            let panel = panel.clone();
            model.on_change(move |state, elsewhere| {
                panel.borrow_mut().moved(part, is_play, state, &other, elsewhere);
            });
        }
    }
}

impl Panel {
    fn moved(
        &mut self,
        part: usize,
        is_play: bool,
        state: &Value,
        other: &Option<Model>,
        elsewhere: bool,
    ) {
        let control = &self.parts[part];
        let placed = match is_play {
            true => state["value"].as_u64().map(|at| (at as usize).min(control.texts.len() - 1)),
            false => control.placed(state),
        };
        let Some(at) = placed.filter(|at| *at != self.at[part]) else { return };
        if let Some(other) = other {
            let (name, value) = if is_play { control.place(at) } else { ("value", json!(at)) };
            other.set(name, value);
        }
        self.at[part] = at;
        let drawn = cell::attempt(|| (self.draw)(&self.at));
        let drawn = drawn.unwrap_or_else(|error| {
            let html = format!("<pre style=\"color:#b00020\">{}</pre>", escape(&error));
            Bundle::plain(error).with("text/html", html)
        });
        let drawn = titled(&self.parts, &self.at, drawn);
        if elsewhere || self.board.figure.is_some() {
            self.board.draw(&drawn);
        }
        self.figure.update(played(drawn, &self.first));
    }
}

impl Board {
    /// The output that shows the box.
    fn view(&self, parts: &[Part]) -> Bundle {
        let range = |part: &Part| match (part.scale, &part.texts[..]) {
            (Some(_), [first, .., last]) => format!("{} from {first} to {last}", part.label),
            (_, texts) => format!("{}: {}", part.label, texts.join(", ")),
        };
        let told = parts.iter().map(range).collect::<Vec<_>>().join("; ");
        self.model.view(&format!("(run this cell to move {told})"))
    }

    /// Shows the figure within the box.
    fn draw(&mut self, figure: &Bundle) {
        let plain = || format!("<pre>{}</pre>", escape(figure.text("text/plain").unwrap_or("")));
        let html = figure.text("text/html").map_or_else(plain, str::to_owned);
        let value = json!(format!("{html}<p>{ANEW}</p>"));
        match &self.figure {
            Some(model) => model.set("value", value),
            None => {
                let model = Model::open("HTML", true, json!({ "value": value }));
                self.rows.push(model.name());
                self.model.set("children", json!(self.rows));
                self.figure = Some(model);
            }
        }
    }
}

const ANEW: &str = "The page was reloaded: this figure follows the controls. The one below will do so \
                    again after you run the cell.";

/// The classes of an element in which MathJax 2 and 3 look for no formulas.
const NO_FORMULAS: &str = "tex2jax_ignore mathjax_ignore";

const NOTHING: &str = "interact: the closure returns nothing to show; end it with the value to show, without a `;`, \
                       instead of printing or displaying it";

/// The figure with the values of the controls above it, because a saved notebook has no slider.
pub fn titled(parts: &[Part], at: &[usize], figure: Bundle) -> Bundle {
    // A figure must not be empty. Printed text is no substitute, because front ends show it only on the cell's first
    // run.
    let figure = if figure.is_empty() { Bundle::plain(NOTHING) } else { figure };
    let values =
        parts.iter().zip(at).map(|(part, at)| format!("{} = {}", part.label, part.texts[*at]));
    let title = values.collect::<Vec<_>>().join(", ");
    let plain = format!("{title}\n{}", figure.text("text/plain").unwrap_or_default());
    let html = figure
        .text("text/html")
        .map(|html| format!("<div class=\"{NO_FORMULAS}\">{}</div>{html}", content(&title)));
    let figure = figure.with("text/plain", plain);
    match html {
        Some(html) => figure.with("text/html", html),
        None => figure,
    }
}

/// The models of each control and of its play button, and the box that contains them.
fn models(parts: &[Part]) -> (Vec<(Model, Option<Model>)>, Board) {
    // This style keeps long labels from being truncated.
    let style = Model::open("DescriptionStyle", false, json!({ "description_width": "initial" }));
    let (mut models, mut rows) = (vec![], vec![]);
    for part in parts {
        let (name, value) = part.place(part.at);
        let mut state = Value::Object(part.state.clone());
        merge(
            &mut state,
            &json!({ "description": part.label, "style": style.name(), name: value }),
        );
        if part.label.contains(['$', '\\']) {
            // A widget typesets formulas in its description, unless that is HTML which forbids it. It also looks for
            // them in the source of that HTML, so their signs are written as numbers.
            let label = content(&part.label).replace('$', "&#36;").replace('\\', "&#92;");
            let label = format!("<span class=\"{NO_FORMULAS}\">{label}</span>");
            let html = json!({ "description": label, "description_allow_html": true, "tooltip": part.label });
            merge(&mut state, &html);
        }
        let widget = Model::open(part.widget, true, state);
        let play = part.play.map(|interval| {
            let last = part.texts.len() - 1;
            let state = json!({ "min": 0, "max": last, "value": part.at, "interval": interval });
            Model::open("Play", true, state)
        });
        rows.push(match &play {
            None => widget.name(),
            Some(play) => {
                let both = json!({ "children": [widget.name(), play.name()] });
                Model::open("HBox", true, both).name()
            }
        });
        models.push((widget, play));
    }
    let model = Model::open("VBox", true, json!({ "children": rows }));
    (models, Board { model, rows, figure: None })
}
