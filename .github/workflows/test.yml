name: test
on:
  push: { branches: [main] }
  pull_request:
  schedule: [{ cron: "17 3 * * 1" }] # new versions of servers and tools

permissions: { contents: read }
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # The same as on a new Debian machine. It has Debian's PostgreSQL 15, MariaDB 10.11 and RabbitMQ 3.10, and conda-forge's RabbitMQ 4.2
  # and MySQL 8.4.
  debian:
    runs-on: ubuntu-latest
    container: golang:1.27-bookworm
    timeout-minutes: 60 # with empty caches
    steps:
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - run: .ci/run

  macos:
    runs-on: macos-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with: { go-version: "1.27", check-latest: true, cache-dependency-path: "**/go.sum" }
      - run: make portable
      - run: go run ./examples/quickstart
      - run: go run ./cmd/sekali --version

  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with: { go-version: "1.27", check-latest: true, cache-dependency-path: "**/go.sum" }
      - run: make vulnerabilities
