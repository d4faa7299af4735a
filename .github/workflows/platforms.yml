# What .ci/run does not cover. Warnings are not errors here, because they differ between compilers and systems.
name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  # A new release of Swift can break the build without a commit.
  schedule:
    - cron: "17 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  newest-swift:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: swift:latest
      options: --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends make
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      # The checkout belongs to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: swift --version && make test
      - if: ${{ !cancelled() }}
        run: OPTIMIZE=0 .ci/first-steps
      # The release build has flags of its own for the compiler and the linker.
      - if: ${{ !cancelled() }}
        run: .ci/first-steps
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: newest-swift-logs
          path: |
            .build-tests/test.log
            .build/first-steps/node-*/log
          include-hidden-files: true

  macos:
    runs-on: macos-26
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: swift --version && make test
      - if: ${{ !cancelled() }}
        run: OPTIMIZE=0 .ci/first-steps
      - if: ${{ !cancelled() }}
        run: .ci/first-steps
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: macos-logs
          path: |
            .build-tests/test.log
            .build/first-steps/node-*/log
          include-hidden-files: true

  monitoring:
    # The job runs outside a container, because it starts containers. The runner has Swift, Docker and Chromium.
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: OPTIMIZE=0 .ci/monitoring
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: grafana
          path: |
            .build/grafana/*.png
            .build/monitored/node-*/log
          include-hidden-files: true
