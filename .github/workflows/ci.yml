name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  run:
    runs-on: ubuntu-latest
    # Debian 12: its etcdctl is the 3.4 whose output the transcripts hold; .ci/run installs it, as root.
    container: debian:12
    timeout-minutes: 120
    steps:
      - name: What a bare Debian lacks
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git libicu72 procps
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@v2
      - run: bash .ci/run
      - name: Schedules of what broke
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failures
          path: failures
          if-no-files-found: ignore
