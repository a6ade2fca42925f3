# Publishes a tagged release to npm. docs/releasing.md lists the settings that this needs.
name: Publish

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  # The tests install other people's newest packages, so they run in a job that cannot publish.
  test:
    runs-on: ubuntu-latest
    # Above the watchdog in .ci/test, so that a hang ends with its message.
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Check that the tag matches the package's version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: .ci/run

  publish:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: npm
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm run setup
      # npm accepts this workflow as the package's trusted publisher, so it needs no token.
      - run: npm publish --provenance --access public
