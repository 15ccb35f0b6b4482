//! What has to be on a machine before a cell runs: Python, JupyterLab with the extension, the kernelspec and the libraries.
//! Also the tools of lecturers.

pub mod chapters;
pub mod extension;
pub mod javascript;
pub mod jupyterlab;
pub mod kernel_spec;
pub mod progress;
pub mod python;
pub mod tools;
pub mod trust;
