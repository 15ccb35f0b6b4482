# JupyterLab with the kernel, the chapters and the library for cells, all prebuilt:
#   docker build --tag pillars . && docker run --publish 8888:8888 pillars
ARG BASE=quay.io/jupyter/minimal-notebook:python-3.13
FROM rust:1.100.1 AS rust
# Completion learns the standard library from its documentation.
RUN rustup component add rust-docs
FROM $BASE
# The major version of the hub that starts the image: 5 for version 4 of Zero to JupyterHub's Helm chart.
ARG HUB=5
USER root
# Cells are compiled by rustc and linked with the C compiler's libraries.
RUN apt-get update && apt-get install --yes --no-install-recommends gcc libc6-dev && rm -rf /var/lib/apt/lists/*
COPY --from=rust /usr/local/rustup /usr/local/rustup
COPY --from=rust /usr/local/cargo/bin /usr/local/cargo/bin
ENV RUSTUP_HOME=/usr/local/rustup PATH=$PATH:/usr/local/cargo/bin
# All users read the library in /usr/local/share/pillars. The sources and cargo's folders are mounts, so they stay out of the
# image, and the next build reuses the compiled crates. `touch` makes cargo compile our own crates again, because changed
# sources may be older than the cache.
RUN --mount=type=bind,target=/tmp/pillars,rw \
    --mount=type=cache,target=/tmp/pillars/target \
    --mount=type=cache,target=/var/cache/cargo \
    --mount=type=cache,target=/usr/local/share/pillars/build \
    export CARGO_HOME=/var/cache/cargo PILLARS_HOME=/usr/local/share/pillars \
    && find /tmp/pillars/src /tmp/pillars/Cargo.toml -exec touch {} + \
    && pip install --no-cache-dir /tmp/pillars papermill "jupyterhub==$HUB.*" \
    && pillars install --sys-prefix --wait \
    && chapters="$CONDA_DIR/share/pillars/source/notebooks" \
    && pillars run "$chapters"/*.ipynb \
    && pillars chapters --with-results "/home/$NB_USER/chapters" && chown -R "$NB_UID:$NB_GID" "/home/$NB_USER" \
    && fix-permissions "$CONDA_DIR"
USER $NB_UID
