//! What the user should know about the update of one file.

use serde_json::Value;

use super::cell::{id, source};

/// What has happened to a cell. The first four need no action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Event {
    Corrected,
    Added,
    Removed,
    Moved,
    /// It is new, but the user has deleted its section.
    LeftOut,
    /// Both sides have changed its text.
    Conflict,
    /// Both sides have changed the same entry of its metadata.
    Settings,
    /// The user has deleted it, and the newer version has changed it.
    StaysDeleted,
    /// The user has changed it, and the newer version has removed it.
    Stays,
    /// The newer version has removed it, but it is the task above a cell that stays.
    TaskStays,
    /// It is removed, with the moves or the prediction that the user had saved in it.
    StateDropped,
    /// It answers an exercise that is gone.
    SetAside,
    /// It answers an exercise that has returned.
    BroughtBack,
    /// It is a new solution to an exercise that the lecturer has changed.
    Withheld,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Named {
    /// A slide has no id.
    pub id: Option<String>,
    /// JupyterLab shows no ids, so one finds a cell by its first words.
    pub opening: String,
    /// The heading above it, if it is listed by its section.
    pub section: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    Cell(Event, Named),
    /// Both sides have changed a file that cannot be merged.
    File,
    /// Cells of the user's follow the loading of files that have changed.
    SharedCode {
        cells: Vec<String>,
        files: Vec<String>,
    },
    /// This many outputs are marked as stale.
    Stale(usize),
}

pub fn opening(text: &str) -> String {
    let words = Vec::from_iter(text.split_whitespace().take(6)).join(" ");
    words.chars().take(60).collect()
}

impl Finding {
    pub fn of(event: Event, cell: &Value) -> Self {
        Self::under("", event, cell)
    }

    pub fn under(section: &str, event: Event, cell: &Value) -> Self {
        let (id, opening) = (Some(id(cell).to_owned()), opening(source(cell)));
        Self::Cell(event, Named { id, opening, section: section.to_owned() })
    }

    /// Whether the new version can be seen only in the new file.
    pub const fn needs_new_file(&self) -> bool {
        match self {
            Self::Cell(Event::Conflict, Named { id, .. }) => id.is_none(),
            Self::Cell(event, _) => {
                matches!(event, Event::Settings | Event::StaysDeleted | Event::LeftOut)
            }
            _ => matches!(self, Self::File),
        }
    }

    /// What the user should look at, unless this is one of the ordinary changes, which are listed by their sections.
    pub fn sentence(&self) -> Option<String> {
        Some(match self {
            Self::Cell(event, named) => return sentence(*event, named),
            Self::File => {
                "your file differs from the new version, and cannot be merged with it: yours stays"
                    .to_owned()
            }
            Self::SharedCode { cells, files } => format!(
                "shared files have changed ({}): check that your cells still work ({})",
                files.join(", "),
                cells.join(", ")
            ),
            Self::Stale(1) => "1 output is marked as stale: run the notebook again".to_owned(),
            Self::Stale(count) => {
                format!("{count} outputs are marked as stale: run the notebook again")
            }
        })
    }
}

fn sentence(event: Event, Named { id, opening, .. }: &Named) -> Option<String> {
    let what = match event {
        Event::Corrected | Event::Added | Event::Removed | Event::Moved | Event::LeftOut => {
            return None;
        }
        Event::Conflict if id.is_none() => "has changed on both sides: yours stays",
        Event::Conflict => {
            "has changed on both sides: your text stays, and the new version is below it"
        }
        Event::Settings => "has metadata that has changed on both sides: yours stays",
        Event::StaysDeleted => "has a new version, but you had deleted it: it stays deleted",
        Event::Stays => "is not in the new version, but you had changed it: it stays",
        Event::TaskStays => "is not in the new version, but you have worked below it: it stays",
        Event::StateDropped => {
            "is not in the new version: it is removed, with the moves or the prediction that you had saved in it"
        }
        Event::SetAside => {
            "belongs to an exercise that was replaced or removed: your answer, your notes below it and its task are now at the end of the notebook"
        }
        Event::BroughtBack => {
            "belongs to an exercise that has returned: your answer is in its place again"
        }
        Event::Withheld => {
            "is a new solution to an exercise that you have changed: it has the tag `private`, which you can remove to publish it"
        }
    };
    Some(match id {
        Some(id) => format!("cell {id} {what} (it begins with {opening:?})"),
        None => format!("the slide {opening:?} {what}"),
    })
}
