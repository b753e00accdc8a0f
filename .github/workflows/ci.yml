name: ci

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  run:
    runs-on: ubuntu-latest
    # Debian 12: its etcdctl is the 3.4 whose output the transcripts hold; .ci/run installs it, as root.
    container:
      image: debian:12
      # The tests of full and failing disks mount file systems.
      options: --privileged
    timeout-minutes: 360
    steps:
      - name: Install prerequisites
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git libicu72 procps
      - uses: actions/checkout@v4
        with:
          # The released commits are built and tested too.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@v2
      - name: Pull-request CI
        if: github.event_name == 'push' || github.event_name == 'pull_request'
        run: bash .ci/run
      - name: Extended CI
        if: github.event_name == 'workflow_dispatch'
        run: bash .ci/long
      - name: Upload logs and failing schedules
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failures
          path: |
            failures
            artifacts/ci
          if-no-files-found: ignore

  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet run --project sim -- run
      - run: dotnet test Sim.sln
      - name: Thread-safety properties on real threads
        if: runner.os == 'Windows'
        run: dotnet test properties/threads --no-build --filter "Category=Slow&Category!=Long"
      - name: Upload failing schedules
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: failures-${{ matrix.os }}
          path: '**/failures'
          if-no-files-found: ignore
