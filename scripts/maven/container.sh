#!/usr/bin/env bash
# Starts a server in its container, as maven_server of scripts/lib/java.sh does on this machine.
set -euo pipefail

if [ ! -e keystore.p12 ]; then
  keytool=(keytool -keystore keystore.p12 -storepass:env PASSWORD -alias sekali)
  "${keytool[@]}" -genkeypair -keyalg EC -dname CN=127.0.0.1 -ext san=ip:127.0.0.1 -validity 3650
  "${keytool[@]}" -exportcert -rfc >certificate.pem
fi

exec java -XX:TieredStopAtLevel=1 -Xmx512m -cp '.:lib:lib/*' "$@"
