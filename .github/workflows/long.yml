name: long tests
on:
  schedule: [{ cron: "43 1 * * 6" }]
  workflow_dispatch:

permissions: { contents: read }

jobs:
  # One job for each part of "make test-long".
  part:
    runs-on: ubuntu-latest
    container: golang:1.27-bookworm
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: [race, versions, sim, sweep, contract, storms, releases, recovery, repositories, delivery, features, million, handon, mysql, cluster]
    steps:
      - uses: actions/checkout@v5
        with: { fetch-depth: 0 } # the upgrades build earlier releases
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - run: make test-${{ matrix.part }}
