# shellcheck shell=bash
# The part of scripts/services that runs ActiveMQ Classic. Its configuration is in scripts/activemq.

activemq_home=/usr/share/activemq
# Without them, the broker cannot give a MapMessage to a STOMP client.
activemq_xstream=(/usr/share/java/xstream.jar /usr/share/java/jettison.jar)
# A quick start matters more than peak speed.
java_quickly=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData)

# activemq_stock: is the instance to be as Debian ships the broker, without the statistics plug-in and XStream?
activemq_stock() { [[ $instance = stock* ]]; }

# activemq_packages prints the packages. The compiler is for Forbidden.java and the tests' JMS client.
activemq_packages() {
  echo activemq libxstream-java libjettison-java
  command -v javac >/dev/null || echo default-jdk-headless
}

activemq_installed() { ls "$activemq_home/bin/activemq.jar" "${activemq_xstream[@]}" >/dev/null 2>&1; }

# activemq_certificate prints the path of the server's certificate: outside the data folder, which only the server may enter.
activemq_certificate() { echo "$home/$instance/activemq.pem"; }

activemq_compose_env() {
  printf '%s\n' "SEKALI_ACTIVEMQ_OPENWIRE_PORT=$openwire_port" "SEKALI_ACTIVEMQ_TLS_PORT=$tls_port"
  if activemq_stock; then echo SEKALI_ACTIVEMQ_STOCK=yes; fi
}

activemq_prepare() {
  local compiler
  cp "$root/scripts/activemq/"{activemq.xml,log4j.properties} "$dir" || return 1
  if activemq_stock; then sed -i /statisticsBrokerPlugin/d "$dir/activemq.xml"; fi

  "$bin/javac" "${java_quickly[@]/#/-J}" -proc:none -cp "$activemq_home/lib/*" -d "$dir" \
    "$root/scripts/activemq/Forbidden.java" &
  compiler=$!
  local keytool=("$bin/keytool" "${java_quickly[@]/#/-J}" -keystore "$dir/keystore.p12" -storepass:env PASSWORD -alias sekali)
  PASSWORD=$password "${keytool[@]}" -genkeypair -keyalg EC -dname CN=127.0.0.1 -ext san=ip:127.0.0.1 -validity 3650 &&
    PASSWORD=$password "${keytool[@]}" -exportcert -rfc >"$(activemq_certificate)" &&
    wait "$compiler"
}

activemq_run() {
  local path=$dir:$activemq_home/lib/*:$activemq_home/lib/optional/*
  activemq_stock || path+=$(printf :%s "${activemq_xstream[@]}")
  vars+=(ADDRESS=127.0.0.1 STOMP_PORT="$port" OPENWIRE_PORT="$openwire_port" TLS_PORT="$tls_port" PASSWORD="$password")
  # Without localport, the broker opens a port on all addresses to make its message IDs unique.
  launch activemq "$bin/java" "${java_quickly[@]}" -Xmx512m -Djava.io.tmpdir="$dir/tmp" -cp "$path" \
    -Dactivemq.idgenerator.localport="$port" org.apache.activemq.console.command.ShellCommand start xbean:file:activemq.xml
}
