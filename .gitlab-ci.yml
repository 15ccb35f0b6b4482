# Checks that each chapter reproduces its saved outputs. Merge requests use the cache. A scheduled
# pipeline compiles everything again and replaces the cache, so that the cache hides no failure.
notebooks:
  image: rust:1.100.1
  timeout: 60 minutes
  variables:
    # A fresh clone, because cargo does not recompile sources that are older than the cache.
    GIT_STRATEGY: clone
    CACHE: pull-push
    CARGO_HOME: $CI_PROJECT_DIR/target/cargo
    PILLARS_HOME: $CI_PROJECT_DIR/target/pillars
    # One chapter uses polars, on small tables.
    PILLARS_QUICK: "1"
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
      variables:
        CACHE: push
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  cache:
    key:
      files: [Cargo.lock, rust-toolchain.toml]
    policy: $CACHE
    when: always
    paths:
      - target/cargo/registry/cache
      - target/cargo/registry/index
      - target/cells
      - target/debug
      - target/pillars/base
      - target/pillars/cells
      - target/pillars/converter
      - target/pillars/deps
      - target/pillars/library
      - target/pillars/polars
      - target/quick
      - target/release
  script:
    - cargo build --release --locked --bin pillars
    - target/release/pillars lint notebooks
    - target/release/pillars check notebooks/*.ipynb notebooks/store notebooks/labs --junit target/notebooks.xml
  # Removes the libraries of earlier sources from the cache, even if the check fails.
  after_script:
    - for it in base converter library polars; do ls -td target/pillars/$it/* | tail -n +2 | xargs -r rm -r; done || true
  artifacts:
    when: always
    reports:
      junit: target/notebooks.xml
