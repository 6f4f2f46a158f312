# shellcheck shell=bash disable=SC2034,SC2154
# ActiveMQ Classic. Its configuration is in scripts/activemq.

variables="SEKALI_ACTIVEMQ_URL SEKALI_ACTIVEMQ_OPENWIRE_URL SEKALI_ACTIVEMQ_TLS_URL SEKALI_ACTIVEMQ_CA"
usage='SEKALI_ACTIVEMQ_URL   stomp://user:password@host:port, configured as in scripts/activemq; with it go
         SEKALI_ACTIVEMQ_OPENWIRE_URL   tcp://user:password@host:port
         SEKALI_ACTIVEMQ_TLS_URL        stomp+ssl://user:password@host:port
         SEKALI_ACTIVEMQ_CA             the path of a PEM file with the certificate to trust'
packages="activemq libxstream-java libjettison-java"
has javac || packages+=" default-jdk-headless" # for Forbidden.java and the tests' JMS client
port_names="port openwire_port tls_port"

activemq_home=/usr/share/activemq
# Without them, the broker cannot give a MapMessage to a STOMP client.
activemq_xstream=(/usr/share/java/xstream.jar /usr/share/java/jettison.jar)

# activemq_stock: is the instance to be as Debian ships the broker, without the statistics plug-in and XStream?
activemq_stock() { [[ $instance = stock* ]]; }

server_values() {
  local login=sekali:$password@127.0.0.1
  values=("stomp://$login:$port" "tcp://$login:$openwire_port" "stomp+ssl://$login:$tls_port" "$dir.pem")
}

server_locate() {
  local jar
  for jar in "$activemq_home/bin/activemq.jar" "${activemq_xstream[@]}"; do [ -e "$jar" ] || return 1; done
  find_programs "java javac keytool"
}

server_environment() {
  vars+=(ADDRESS=127.0.0.1 STOMP_PORT="$port" OPENWIRE_PORT="$openwire_port" TLS_PORT="$tls_port" PASSWORD="$password")
}

server_configure() {
  local compiler
  cp "$root/scripts/activemq/"{activemq.xml,log4j.properties} "$dir" || return 1
  if activemq_stock; then sed /statisticsBrokerPlugin/d "$root/scripts/activemq/activemq.xml" >"$dir/activemq.xml"; fi

  "$bin/javac" "${java_quickly[@]/#/-J}" -proc:none -cp "$activemq_home/lib/*" -d "$dir" \
    "$root/scripts/activemq/Forbidden.java" &
  compiler=$!
  create_keystore && wait "$compiler"
} >>"$log" 2>&1 </dev/null

server_demand_certificates() {
  create_certificate_login org.apache.activemq.jaas group users && sed -i.old \
    -e 's|{TLS_PORT}|&?needClientAuth=true|' \
    -e 's|keyStoreType=|trustStore="file:truststore.p12" trustStorePassword="public" &|' \
    -e '/<simpleAuthenticationPlugin>/,/<\/simpleAuthenticationPlugin>/d' \
    -e 's|</plugins>|<jaasDualAuthenticationPlugin configuration="passwords" sslConfiguration="certificates"/>&|' activemq.xml
}

server_run() {
  local path="$dir:$activemq_home/lib/*:$activemq_home/lib/optional/*"
  activemq_stock || path+=$(printf :%s "${activemq_xstream[@]}")
  launch_java "$path" org.apache.activemq.console.command.ShellCommand start xbean:file:activemq.xml
}

server_ready() { stomp_ready; }

server_compose_env() { if activemq_stock; then echo SEKALI_ACTIVEMQ_STOCK=yes; fi; }

server_container_ready() { docker_exec cat certificate.pem >"$dir.pem"; }
