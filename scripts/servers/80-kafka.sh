# shellcheck shell=bash disable=SC2034,SC2154
# Apache Kafka. Its configuration is in scripts/kafka.

maven_server kafka Kafka

# The first variable has the password, which tells our own server from a given server.
variables="SEKALI_KAFKA_SASL_URL SEKALI_KAFKA_URL SEKALI_KAFKA_TLS_URL SEKALI_KAFKA_CA"
usage='SEKALI_KAFKA_SASL_URL kafka://user:password@host:port, configured as in scripts/kafka; with it go
         SEKALI_KAFKA_URL               kafka://host:port, which needs no login
         SEKALI_KAFKA_TLS_URL           kafka+ssl://user:password@host:port
         SEKALI_KAFKA_CA                the path of a PEM file with the certificate to trust'
port_names="port sasl_port tls_port internal_port controller_port"

server_values() {
  local login=sekali:$password@127.0.0.1
  values=("kafka://$login:$sasl_port" "kafka://127.0.0.1:$port" "kafka+ssl://$login:$tls_port" "$dir.pem")
}

server_environment() {
  vars+=(ADDRESS=127.0.0.1 PORT="$port" SASL_PORT="$sasl_port" TLS_PORT="$tls_port" PASSWORD="$password"
    INTERNAL_PORT="$internal_port" CONTROLLER_PORT="$controller_port")
}

# Kafka opens these ports once it can answer.
server_ready() { listening "$port" && listening "$sasl_port" && listening "$tls_port"; }
