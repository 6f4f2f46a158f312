#!/usr/bin/env bash
# Starts the broker in the container of compose.yaml, as scripts/servers/60-activemq.sh does on this machine.
set -euo pipefail

if [ ! -e keystore.p12 ]; then
  keytool=(keytool -keystore keystore.p12 -storepass:env PASSWORD -alias sekali)
  "${keytool[@]}" -genkeypair -keyalg EC -dname CN=127.0.0.1 -ext san=ip:127.0.0.1 -validity 3650
  "${keytool[@]}" -exportcert -rfc >certificate.pem
fi
if [ -n "$STOCK" ]; then
  sed -i /statisticsBrokerPlugin/d activemq.xml
  rm -f "$ACTIVEMQ_HOME"/lib/optional/{xstream,jettison}-*.jar
fi

export ADDRESS=0.0.0.0 STOMP_PORT=61613 OPENWIRE_PORT=61616 TLS_PORT=61612
exec java -XX:TieredStopAtLevel=1 -Xmx512m -Dorg.apache.logging.log4j.level=INFO \
  -cp ".:$ACTIVEMQ_HOME/lib/*:$ACTIVEMQ_HOME/lib/optional/*" \
  org.apache.activemq.console.command.ShellCommand start xbean:file:activemq.xml
