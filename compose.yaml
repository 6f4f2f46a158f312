# The servers that tests and examples use. scripts/services starts them where a Docker engine works, with free ports and random
# passwords; "docker compose up --wait" by hand uses these:
#
#   SEKALI_POSTGRES_URL='postgres://sekali:sekali@127.0.0.1:25432/sekali?sslmode=disable'
#   SEKALI_MARIADB_DSN='sekali:sekali@tcp(127.0.0.1:23306)/sekali'
#   SEKALI_RABBITMQ_URL='amqp://sekali:sekali@127.0.0.1:25672/'
#   SEKALI_RABBITMQ_MANAGEMENT_URL='http://sekali:sekali@127.0.0.1:25673'
#   SEKALI_REDIS_URL='redis://:sekali@127.0.0.1:26379/0'
#   SEKALI_PGBOUNCER_URL='postgres://sekali:sekali@127.0.0.1:26432/sekali?sslmode=disable'
#   SEKALI_ACTIVEMQ_URL='stomp://sekali:sekali@127.0.0.1:21613'
#   SEKALI_ACTIVEMQ_OPENWIRE_URL='tcp://sekali:sekali@127.0.0.1:21616'
#   SEKALI_ACTIVEMQ_TLS_URL='stomp+ssl://sekali:sekali@127.0.0.1:21612'
#   SEKALI_ACTIVEMQ_CA=/tmp/activemq.pem   after: docker compose cp activemq:/sekali/certificate.pem /tmp/activemq.pem
#
# These start only when they are named, as in "docker compose up --wait artemis". Copy their certificates in the same way.
#
#   SEKALI_ACTIVEMQ6_URL='stomp://sekali:sekali@127.0.0.1:22613'
#   SEKALI_ACTIVEMQ6_OPENWIRE_URL='tcp://sekali:sekali@127.0.0.1:22616'
#   SEKALI_ACTIVEMQ6_TLS_URL='stomp+ssl://sekali:sekali@127.0.0.1:22612'
#   SEKALI_ARTEMIS_URL='artemis://sekali:sekali@127.0.0.1:23616'
#   SEKALI_ARTEMIS_TLS_URL='artemis+ssl://sekali:sekali@127.0.0.1:23617'
#   SEKALI_ARTEMIS_CA=/tmp/artemis.pem
#   SEKALI_KAFKA_URL='kafka://127.0.0.1:29092'
#   SEKALI_KAFKA_SASL_URL='kafka://sekali:sekali@127.0.0.1:29093'
#   SEKALI_KAFKA_TLS_URL='kafka+ssl://sekali:sekali@127.0.0.1:29094'
#   SEKALI_KAFKA_CA=/tmp/kafka.pem
#
# No server keeps data of its own: the volumes are anonymous and go with the container.
services:
  postgres:
    image: ${SEKALI_POSTGRES_IMAGE:-postgres:17}
    command: ["postgres", "-c", "max_connections=300", "-c", "max_prepared_transactions=20"]
    environment:
      POSTGRES_USER: sekali
      POSTGRES_PASSWORD: ${SEKALI_POSTGRES_PASSWORD:-sekali}
      POSTGRES_DB: sekali
    ports: ["127.0.0.1:${SEKALI_POSTGRES_PORT:-25432}:5432"]
    healthcheck:
      # Over TCP: while the image sets the cluster up, its server listens on the Unix socket only.
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=sekali"]
      interval: 1s
      timeout: 5s
      retries: 60

  pgbouncer:
    # Debian's package, because PgBouncer has no official image.
    build:
      context: scripts
      dockerfile_inline: |
        FROM debian:bookworm-slim
        RUN apt-get update && apt-get install -y --no-install-recommends pgbouncer postgresql-client
    user: postgres
    command: ["/usr/sbin/pgbouncer", "/pgbouncer-ini"]
    configs: [pgbouncer-ini, pgbouncer-users]
    depends_on:
      postgres: { condition: service_healthy }
    ports: ["127.0.0.1:${SEKALI_PGBOUNCER_PORT:-26432}:6432"]
    healthcheck:
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--port=6432", "--username=sekali"]
      interval: 1s
      timeout: 5s
      retries: 60

  mariadb:
    image: ${SEKALI_MARIADB_IMAGE:-mariadb:11}
    command: ["--max-connections=300", "--max-connect-errors=1000000000", "--skip-name-resolve", "--character-set-server=utf8mb4"]
    environment:
      MARIADB_USER: sekali
      MARIADB_PASSWORD: ${SEKALI_MARIADB_PASSWORD:-sekali}
      MARIADB_ROOT_PASSWORD: ${SEKALI_MARIADB_PASSWORD:-sekali}
      MARIADB_DATABASE: sekali
    configs:
      # Tests create databases of their own.
      - source: mariadb-grants
        target: /docker-entrypoint-initdb.d/grants.sql
    ports: ["127.0.0.1:${SEKALI_MARIADB_PORT:-23306}:3306"]
    healthcheck:
      test: ["CMD", "healthcheck.sh", "--connect", "--innodb_initialized"]
      interval: 1s
      timeout: 5s
      retries: 60

  rabbitmq:
    image: ${SEKALI_RABBITMQ_IMAGE:-rabbitmq:4-management}
    # The node's name holds the host's; its data would not be found again under another.
    hostname: sekali
    environment:
      RABBITMQ_DEFAULT_USER: sekali
      RABBITMQ_DEFAULT_PASS: ${SEKALI_RABBITMQ_PASSWORD:-sekali}
    configs:
      - source: rabbitmq-limits
        target: /etc/rabbitmq/conf.d/20-sekali.conf
    ports:
      - "127.0.0.1:${SEKALI_RABBITMQ_PORT:-25672}:5672"
      - "127.0.0.1:${SEKALI_RABBITMQ_MANAGEMENT_PORT:-25673}:15672"
    healthcheck:
      test: ["CMD", "rabbitmq-diagnostics", "--quiet", "check_port_connectivity"]
      interval: 3s
      timeout: 20s
      retries: 40

  # The next four are not tested with a Docker engine yet.
  activemq:
    build:
      context: scripts/activemq
      args:
        IMAGE: ${SEKALI_ACTIVEMQ_IMAGE:-apache/activemq-classic:5.18.3}
    environment:
      PASSWORD: ${SEKALI_ACTIVEMQ_PASSWORD:-sekali}
      # If set, the broker has neither the statistics plug-in nor XStream.
      STOCK: ${SEKALI_ACTIVEMQ_STOCK:-}
    ports:
      - "127.0.0.1:${SEKALI_ACTIVEMQ_PORT:-21613}:61613"
      - "127.0.0.1:${SEKALI_ACTIVEMQ_OPENWIRE_PORT:-21616}:61616"
      - "127.0.0.1:${SEKALI_ACTIVEMQ_TLS_PORT:-21612}:61612"
    healthcheck:
      # The STOMP port opens last.
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/61613"]
      interval: 1s
      timeout: 5s
      retries: 60

  activemq6:
    build: { context: scripts, dockerfile: maven/Dockerfile, args: { FOLDER: activemq } }
    profiles: ["activemq6"]
    command: ["ActiveMQ6"]
    environment:
      PASSWORD: ${SEKALI_ACTIVEMQ6_PASSWORD:-sekali}
      ADDRESS: 0.0.0.0
      STOMP_PORT: "61613"
      OPENWIRE_PORT: "61616"
      TLS_PORT: "61612"
      LIMITS: "?maximumConnections=1000&wireFormat.maxFrameSize=10485760"
    ports:
      - "127.0.0.1:${SEKALI_ACTIVEMQ6_PORT:-22613}:61613"
      - "127.0.0.1:${SEKALI_ACTIVEMQ6_OPENWIRE_PORT:-22616}:61616"
      - "127.0.0.1:${SEKALI_ACTIVEMQ6_TLS_PORT:-22612}:61612"
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/61613"]
      interval: 1s
      timeout: 5s
      retries: 60

  artemis:
    build: { context: scripts, dockerfile: maven/Dockerfile, args: { FOLDER: artemis } }
    profiles: ["artemis"]
    command: ["Artemis"]
    environment:
      PASSWORD: ${SEKALI_ARTEMIS_PASSWORD:-sekali}
      ADDRESS: 0.0.0.0
      PORT: "61616"
      TLS_PORT: "61617"
    ports:
      - "127.0.0.1:${SEKALI_ARTEMIS_PORT:-23616}:61616"
      - "127.0.0.1:${SEKALI_ARTEMIS_TLS_PORT:-23617}:61617"
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/61616 4<>/dev/tcp/127.0.0.1/61617"]
      interval: 1s
      timeout: 5s
      retries: 60

  kafka:
    build: { context: scripts, dockerfile: maven/Dockerfile, args: { FOLDER: kafka } }
    profiles: ["kafka"]
    command:
      - Kafka
      - "advertised.listeners=INTERNAL://127.0.0.1:9095,PLAINTEXT://127.0.0.1:${SEKALI_KAFKA_PORT:-29092},\
        SASL://127.0.0.1:${SEKALI_KAFKA_SASL_PORT:-29093},TLS://127.0.0.1:${SEKALI_KAFKA_TLS_PORT:-29094}"
    environment:
      PASSWORD: ${SEKALI_KAFKA_PASSWORD:-sekali}
      ADDRESS: 0.0.0.0
      PORT: "9092"
      SASL_PORT: "9093"
      TLS_PORT: "9094"
      INTERNAL_PORT: "9095"
      CONTROLLER_PORT: "9096"
    ports:
      - "127.0.0.1:${SEKALI_KAFKA_PORT:-29092}:9092"
      - "127.0.0.1:${SEKALI_KAFKA_SASL_PORT:-29093}:9093"
      - "127.0.0.1:${SEKALI_KAFKA_TLS_PORT:-29094}:9094"
    healthcheck:
      test: ["CMD", "bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/9092 4<>/dev/tcp/127.0.0.1/9093 5<>/dev/tcp/127.0.0.1/9094"]
      interval: 1s
      timeout: 5s
      retries: 120

  redis:
    image: redis:8
    profiles: ["redis"]
    command: ["redis-server", "--requirepass", "${SEKALI_REDIS_PASSWORD:-sekali}"]
    ports: ["127.0.0.1:${SEKALI_REDIS_PORT:-26379}:6379"]
    healthcheck:
      test: ["CMD", "redis-cli", "ping"]
      interval: 1s
      timeout: 5s
      retries: 60

configs:
  # As on RabbitMQ 3: tests send messages of 40 MB.
  rabbitmq-limits:
    content: max_message_size = 134217728
  mariadb-grants:
    content: GRANT ALL ON *.* TO sekali@'%' WITH GRANT OPTION;
  pgbouncer-ini:
    content: |
      [databases]
      * = host=postgres user=sekali password=${SEKALI_POSTGRES_PASSWORD:-sekali}
      [pgbouncer]
      listen_addr = 0.0.0.0
      unix_socket_dir =
      auth_type = md5
      auth_file = /pgbouncer-users
      pool_mode = transaction
      default_pool_size = 10
      max_client_conn = 500
      ignore_startup_parameters = extra_float_digits
  pgbouncer-users:
    content: |
      "sekali" "${SEKALI_PGBOUNCER_PASSWORD:-sekali}"
