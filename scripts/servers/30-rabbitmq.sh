# shellcheck shell=bash disable=SC2034,SC2154
# RabbitMQ, with its management API.

variables="SEKALI_RABBITMQ_URL SEKALI_RABBITMQ_MANAGEMENT_URL"
usage='SEKALI_RABBITMQ_URL   amqp://user:password@host:port/
       SEKALI_RABBITMQ_MANAGEMENT_URL   http://user:password@host:port (goes with the one before)'
packages=rabbitmq-server
port_names="port management_port dist_port epmd_port"
ctl_program=rabbitmqctl

server_values() { values=("amqp://sekali:$password@127.0.0.1:$port/" "http://sekali:$password@127.0.0.1:$management_port"); }

server_locate() {
  find_programs "rabbitmq-server rabbitmqctl" /usr/lib/rabbitmq/lib/rabbitmq_server-*/sbin /opt/homebrew/opt/rabbitmq/sbin
}

server_environment() {
  vars+=(
    # localhost: the machine's own name need not resolve. The cookie is in HOME.
    RABBITMQ_NODENAME="sekali-$port@localhost" RABBITMQ_USE_LONGNAME=false
    RABBITMQ_CONF_ENV_FILE="$dir/none" RABBITMQ_CONFIG_FILE="$dir/rabbitmq.conf" RABBITMQ_ADVANCED_CONFIG_FILE="$dir/none"
    RABBITMQ_ENABLED_PLUGINS_FILE="$dir/enabled_plugins" RABBITMQ_MNESIA_BASE="$dir/mnesia" RABBITMQ_LOG_BASE="$dir/log"
    RABBITMQ_GENERATED_CONFIG_DIR="$dir/generated" RABBITMQ_DIST_PORT="$dist_port"
    # An epmd of its own: the one that erl starts by itself is shared by all nodes of the machine and outlives them.
    ERL_EPMD_PORT="$epmd_port" ERL_EPMD_ADDRESS=127.0.0.1
    RABBITMQ_CTL_DIST_PORT_MIN=20000 RABBITMQ_CTL_DIST_PORT_MAX=32000
    # Without +sbwt, idle schedulers spin and take the processors from the tests.
    "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-kernel inet_dist_use_interface {127,0,0,1} +sbwt none +sbwtdcpu none +sbwtdio none"
    # Makes the script turn into the Erlang machine instead of waiting for it, so that the process we know is the server.
    RUNNING_UNDER_SYSTEMD=true
  )
}

server_configure() {
  echo '[rabbitmq_management].' >"$dir/enabled_plugins"
  cat >"$dir/rabbitmq.conf" <<CONF
listeners.tcp.1 = 127.0.0.1:$port
management.tcp.ip = 127.0.0.1
management.tcp.port = $management_port
default_user = sekali
default_pass = $password
default_user_tags.administrator = true
max_message_size = 134217728
log.file = false
log.console = true
log.console.level = info
log.console.use_colors = off
CONF
}

server_demand_certificates() {
  echo '[rabbitmq_management,rabbitmq_auth_mechanism_ssl].' >enabled_plugins
  sed -i.old s/^listeners.tcp.1/listeners.ssl.1/ rabbitmq.conf
  cat >>rabbitmq.conf <<CONF
listeners.tcp = none
ssl_options.cacertfile = $dir/ca.pem
ssl_options.certfile = $dir/server.pem
ssl_options.keyfile = $dir/server.key
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = true
ssl_cert_login_from = common_name
auth_mechanisms.1 = PLAIN
auth_mechanisms.2 = EXTERNAL
CONF
}

server_run() {
  local end=$((SECONDS + 30))
  if ! alive "$home/$instance/epmd.pid"; then
    (log=/dev/null && launch epmd epmd -port "$epmd_port" -address 127.0.0.1)
    while ! listening "$epmd_port"; do
      if [ $SECONDS -ge $end ] || ! alive "$home/$instance/epmd.pid"; then
        say "epmd did not start on port $epmd_port"
        return 1
      fi
      sleep 0.03
    done
  fi
  launch rabbitmq "$bin/rabbitmq-server"
  favour $!
}

server_ready() {
  listening "$management_port" || return 1
  if [ -e "$dir/ca.pem" ]; then listening "$port"; else greets "$port" '?*' 'AMQP\0\0\011\001'; fi
}

# Writes to disk which quorum queues there are. RabbitMQ 3.10 buffers that for about three seconds, and a node that
# dies before loses a queue declared just now for good, with the messages it confirmed: the queue stays without a leader, and
# what it is asked is answered after a minute, by 541 and a closed connection. Tests want a crash, not this fault.
server_before_kill() {
  local limit=(timeout 10)
  linux || limit=(perl -e 'alarm 10; exec @ARGV')
  (as "${limit[@]}" rabbitmqctl -q eval '[dets:sync(T) || T <- dets:all()].') >/dev/null 2>&1
}

server_after_end() {
  if alive "$home/$instance/epmd.pid"; then crash "$pid"; fi
  rm -f "$home/$instance/epmd.pid"
  # One that erl started itself, because ours had died.
  if [ -n "$epmd_port" ] && listening "$epmd_port"; then (as epmd -port "$epmd_port" -kill) >/dev/null 2>&1; fi
}
