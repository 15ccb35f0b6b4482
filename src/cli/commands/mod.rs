//! The subcommands, each in a file of its name. `editor` and `run_files` serve the judge, and `lectures` has
//! `slides` and `handout`.

pub mod accept;
pub mod background;
pub mod book;
pub mod chapters;
pub mod check;
pub mod course;
pub mod doctor;
pub mod editor;
pub mod export;
pub mod format;
pub mod homework;
pub mod install;
pub mod judge;
pub mod kernel;
pub mod lab;
pub mod lectures;
pub mod lint;
pub mod rendition;
pub mod run;
pub mod run_files;
mod run_outputs;
pub mod text;
pub mod uninstall;
pub mod update;
