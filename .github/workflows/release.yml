# A version tag builds the packages and the image as artifacts of the run. Nothing is published.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The package depends on the libraries of the system on which it is built.
    container: swift:6.3.1-bookworm
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/release packages "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: .build/packages/*
          include-hidden-files: true
          if-no-files-found: error

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/release image "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: image
          path: .build/packages/*
          include-hidden-files: true
          if-no-files-found: error
