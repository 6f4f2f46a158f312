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

# The SASL port gets TLS and OAUTHBEARER. It takes unsigned tokens, and ends a session when its token expires.
server_demand_certificates() {
  cat >>server.properties <<'CONF'
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL:SASL_SSL,TLS:SSL,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
listener.name.tls.ssl.client.auth=required
ssl.truststore.type=PEM
ssl.truststore.location=ca.pem
super.users=User:sekali;User:CN=sekali;User:ANONYMOUS
sasl.enabled.mechanisms=OAUTHBEARER
listener.name.sasl.oauthbearer.sasl.jaas.config=\
  org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";
connections.max.reauth.ms=3600000
CONF
}

# Kafka opens these ports once it can answer.
server_ready() { listening "$port" && listening "$sasl_port" && listening "$tls_port"; }
