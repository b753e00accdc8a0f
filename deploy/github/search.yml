# Searches the tests of a repository for races each night. Copy it to .github/workflows, and put the package vigil-sim
# into the folder `feed`.
name: search
on:
  schedule: [{cron: '0 2 * * *'}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  search:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix: {shard: [1, 2]}
    env: {VIGIL_SIM_FRAMEWORKS: /tmp/frameworks}
    steps:
      - uses: actions/checkout@v4
      - {uses: actions/setup-dotnet@v4, id: sdk, with: {dotnet-version: 10.0.x}}
      - uses: actions/cache@v4
        with: {path: /tmp/frameworks, key: 'vigil-${{ steps.sdk.outputs.dotnet-version }}'}
      - run: dotnet tool install -g vigil-sim --source feed
      - run: vigil-sim test --shard ${{ matrix.shard }}/2 --total-seconds 1800 --seed $(date +%Y%m%d000000)
      - uses: actions/upload-artifact@v4
        if: failure()
        with: {name: 'failures-${{ matrix.shard }}', path: failures}
