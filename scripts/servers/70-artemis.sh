# shellcheck shell=bash disable=SC2034,SC2154
# Apache Artemis. Its configuration is in scripts/artemis.

maven_server artemis Artemis

variables="SEKALI_ARTEMIS_URL SEKALI_ARTEMIS_TLS_URL SEKALI_ARTEMIS_CA"
usage='SEKALI_ARTEMIS_URL    artemis://user:password@host:port, configured as in scripts/artemis; with it go
         SEKALI_ARTEMIS_TLS_URL         artemis+ssl://user:password@host:port
         SEKALI_ARTEMIS_CA              the path of a PEM file with the certificate to trust'
port_names="port tls_port"

server_values() {
  local login=sekali:$password@127.0.0.1
  values=("artemis://$login:$port" "artemis+ssl://$login:$tls_port" "$dir.pem")
}

server_environment() { vars+=(ADDRESS=127.0.0.1 PORT="$port" TLS_PORT="$tls_port" PASSWORD="$password"); }

server_demand_certificates() {
  local options='needClientAuth=true;trustStorePath=truststore.p12;trustStorePassword=public;saslMechanisms=EXTERNAL,PLAIN'
  create_certificate_login org.apache.activemq.artemis.spi.core.security.jaas role sekali &&
    sed -i.old "s/sslEnabled=true/&;$options/" broker.xml
}

server_ready() { stomp_ready && listening "$tls_port"; }
