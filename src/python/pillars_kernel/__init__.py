"""What Python's tools need to know of the Rust kernel."""
