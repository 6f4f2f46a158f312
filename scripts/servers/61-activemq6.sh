# shellcheck shell=bash disable=SC2034,SC2154
# ActiveMQ Classic 6. It has the configuration in scripts/activemq, and the limits of the activemq.xml that Apache ships.

maven_server activemq ActiveMQ6

variables="SEKALI_ACTIVEMQ6_URL SEKALI_ACTIVEMQ6_OPENWIRE_URL SEKALI_ACTIVEMQ6_TLS_URL SEKALI_ACTIVEMQ6_CA"
usage='SEKALI_ACTIVEMQ6_URL  the same for ActiveMQ 6, with _OPENWIRE_URL, _TLS_URL and _CA'
port_names="port openwire_port tls_port"

server_values() {
  local login=sekali:$password@127.0.0.1
  values=("stomp://$login:$port" "tcp://$login:$openwire_port" "stomp+ssl://$login:$tls_port" "$dir.pem")
}

server_environment() {
  vars+=(ADDRESS=127.0.0.1 STOMP_PORT="$port" OPENWIRE_PORT="$openwire_port" TLS_PORT="$tls_port" PASSWORD="$password")
  vars+=(LIMITS='?maximumConnections=1000&wireFormat.maxFrameSize=10485760')
}

server_ready() { stomp_ready; }
