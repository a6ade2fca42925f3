name: CI

on:
  # Any other branch is checked through its pull request, and would otherwise be checked twice.
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

# The event is part of the group, so that a push does not cancel the nightly run.
concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    # Above the watchdog in .ci/test, so that a hang ends with its message.
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: .ci/run

  # What a user needs: setup, the build, the examples and the CLI. `npm test` needs bash.
  portable:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
        # With Node 20, setup has to install a newer one.
        node: [20, 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
      - run: npm run ad-exchange
      - run: npm run durable-orders
      - run: npm run plain-orders
      - run: npm run docs -- --build-only
      - run: npm run format
      - name: Run the CLI with a relative path
        if: matrix.node == 26
        working-directory: docs
        run: node ../dist/operate/cli/main.js check ../examples/starter/order.ts
      - if: runner.os == 'macOS' && matrix.node == 26
        run: npm test

  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v6
        with:
          # Some tests build an earlier release.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm run test:long
