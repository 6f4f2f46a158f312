name: full tests
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:

permissions: { contents: read }

jobs:
  # What .ci/run leaves out, on the same servers.
  debian:
    runs-on: ubuntu-latest
    container: golang:1.27-bookworm
    timeout-minutes: 120 # with empty caches
    steps:
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - run: make --keep-going test-full

  # The next two jobs take other versions of the servers from Docker.
  servers:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - { postgres: "postgres:17", mariadb: "mariadb:11.8", rabbitmq: "rabbitmq:4.0-management" }
          - { postgres: "postgres:18", mariadb: "mariadb:11.8", rabbitmq: "rabbitmq:4.3-management" }
    env:
      SEKALI_SERVICES_VIA: docker
      SEKALI_POSTGRES_IMAGE: ${{ matrix.postgres }}
      SEKALI_MARIADB_IMAGE: ${{ matrix.mariadb }}
      SEKALI_RABBITMQ_IMAGE: ${{ matrix.rabbitmq }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with: { go-version: stable, cache-dependency-path: "**/go.sum" }
      - uses: actions/setup-java@v5 # for the JMS clients
        with: { distribution: temurin, java-version: "17" }
      - run: sudo make prometheus
      - run: make test-matrix test-guarantees test-processes test-timed

  mysql:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        mysql: ["8.4", "9.7"]
    env:
      SEKALI_MARIADB_DSN: root:sekali@tcp(127.0.0.1:3306)/sekali
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with: { go-version: stable, cache-dependency-path: "**/go.sum" }
      - uses: actions/setup-java@v5 # for the JMS clients
        with: { distribution: temurin, java-version: "17" }
      # Tests break many connections: the server must not block their host.
      - run: |
          docker run --detach --name mysql --publish 127.0.0.1:3306:3306 --env MYSQL_ROOT_PASSWORD=sekali --env MYSQL_DATABASE=sekali \
            mysql:${{ matrix.mysql }} --max-connections=300 --max-connect-errors=1000000000 --skip-name-resolve
          timeout 120 sh -c 'until docker exec mysql mysqladmin ping --host=127.0.0.1 --password=sekali; do sleep 1; done'
      - run: sudo make prometheus
      - run: make test-matrix test-timed
