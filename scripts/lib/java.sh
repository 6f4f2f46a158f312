# shellcheck shell=bash disable=SC2034,SC2154
# What the servers on the JVM share.

# A quick start matters more than peak speed.
java_quickly=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData)

# launch_java CLASSPATH ARGUMENT... starts the current service.
launch_java() {
  # Without localport, ActiveMQ opens a port on all addresses to make its message IDs unique.
  launch "$service" "$bin/java" "${java_quickly[@]}" -Xmx512m -Djava.io.tmpdir="$dir/tmp" \
    -Dactivemq.idgenerator.localport="$port" -cp "$@"
}

# create_keystore writes $dir/keystore.p12, and its certificate to $dir.pem: only the server may enter $dir.
create_keystore() {
  local keytool=("$bin/keytool" "${java_quickly[@]/#/-J}" -keystore "$dir/keystore.p12" -storepass:env PASSWORD -alias sekali)
  PASSWORD=$password "${keytool[@]}" -genkeypair -keyalg EC -dname CN=127.0.0.1 -ext san=ip:127.0.0.1 -validity 3650 &&
    PASSWORD=$password "${keytool[@]}" -exportcert -rfc >"$dir.pem"
}

# create_certificate_login PACKAGE KIND ROLE writes a truststore and a JAAS configuration for the login modules in PACKAGE.
# The user sekali has ROLE, and logs in with the password or as CN=sekali. KIND is the modules' word for a role.
create_certificate_login() {
  echo "sekali=$password" >passwords.properties
  echo sekali=CN=sekali >subjects.properties
  echo "$3=sekali" >roles.properties
  cat >login.config <<CONF
passwords {
  $1.PropertiesLoginModule required
    org.apache.activemq.jaas.properties.user="passwords.properties" org.apache.activemq.jaas.properties.$2="roles.properties";
};
certificates {
  $1.TextFileCertificateLoginModule required
    org.apache.activemq.jaas.textfiledn.user="subjects.properties" org.apache.activemq.jaas.textfiledn.$2="roles.properties";
};
CONF
  "$bin/keytool" "${java_quickly[@]/#/-J}" -importcert -noprompt -file ca.pem -keystore truststore.p12 -storepass public
}

# stomp_ready reports whether the current service accepts a login over STOMP.
stomp_ready() { greets "$port" CONNECT "CONNECT\nlogin:sekali\npasscode:$password\n\n\0DISCONNECT\n\n\0"; }

# maven_server FOLDER ARGUMENT... defines the current service as "java ARGUMENT..." on the result of scripts/jars for
# scripts/FOLDER. Its working directory has the files of that folder, and a keystore. It starts only when it is named.
maven_server() {
  maven_folder=$root/scripts/$1
  java_arguments=("${@:2}")
  optional=yes
  packages=maven
  has javac || packages+=" default-jdk-headless"

  server_locate() { has mvn && find_programs "java javac keytool"; }

  # The jars are copied, because the server's account cannot read root's cache.
  server_configure() {
    local jars
    jars=$(PATH=$bin:$PATH "$root/scripts/jars" "$maven_folder" 9>&-) &&
      cp -R "$jars" "$dir/lib" && cp "$maven_folder"/* "$dir" && create_keystore
  } >>"$log" 2>&1 </dev/null

  server_run() { launch_java ".:lib:lib/*" "${java_arguments[@]}"; }

  server_container_ready() { docker_exec cat certificate.pem >"$dir.pem"; }
}
