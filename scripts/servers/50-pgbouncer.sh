# shellcheck shell=bash disable=SC2034,SC2154
# PgBouncer, in transaction mode, in front of all databases of a PostgreSQL server.

variables=SEKALI_PGBOUNCER_URL
usage='SEKALI_PGBOUNCER_URL  postgres://user:password@host:port/database (transaction mode, all databases of that PostgreSQL)'
packages=pgbouncer
system_account=postgres
stop_signal=QUIT # since 1.23, TERM waits for clients to leave
late=yes         # PostgreSQL's port is certain only after its start

server_values() { values=("postgres://sekali:$password@127.0.0.1:$port/sekali?sslmode=disable"); }

server_locate() { find_programs pgbouncer; }

server_before_up() {
  [ -n "$(upstream)" ] || die "pgbouncer needs a PostgreSQL: run scripts/services up postgres, or set SEKALI_POSTGRES_URL"
  # A container reaches only the PostgreSQL of compose.yaml.
  SEKALI_SERVICES_VIA=$(if load postgres && ! given; then echo "$via"; else echo local; fi)
  if [ "$via" = local ] && [ "$(cat "$dir/upstream" 2>/dev/null)" != "$(upstream)" ]; then local_down; fi
}

server_configure() {
  upstream >"$dir/upstream"
  pgbouncer_config "$(upstream)" >"$dir/pgbouncer.ini"
  printf '"sekali" "%s"\n' "$password" >"$dir/users"
}

server_run() { launch pgbouncer "$bin/pgbouncer" "$dir/pgbouncer.ini"; }

# A login without a user gets an error.
server_ready() { greets "$port" 'E*' '\0\0\0\011\0\003\0\0\0'; }

# upstream prints the URL of the PostgreSQL server: the instance's own, or else the one in the environment.
upstream() (
  if load postgres && ! given; then
    server_values
    echo "${values[0]}"
  else
    echo "${SEKALI_POSTGRES_URL:-}"
  fi
)

unescape() {
  local text=${1//\\/\\\\}
  printf %b "${text//%/\\x}"
}

# setting NAME VALUE prints a part of a URL as a part of PgBouncer's connection string.
setting() {
  [ -z "$2" ] || printf " %s='%s'" "$1" "$(unescape "$2" | sed "s/'/''/g")"
}

# pgbouncer_config URL prints the configuration. Clients log in as sekali, and are the user of the URL on the server.
pgbouncer_config() {
  local form='^postgres(ql)?://([^:@/]+)(:([^/]*))?@(\[([^]]+)\]|([^:/?,]+))(:([0-9]+))?(/([^?]*))?(\?.*)?$'
  local part server tls=prefer mode='[?&]sslmode=([a-z-]+)'
  [[ $1 =~ $form ]] || die "pgbouncer needs SEKALI_POSTGRES_URL as postgres://user:password@host:port/database"
  part=("${BASH_REMATCH[@]}")
  if [[ ${part[12]} =~ $mode ]]; then tls=${BASH_REMATCH[1]}; fi
  server=$(
    setting host "${part[6]}${part[7]}"
    setting port "${part[9]}"
    setting user "${part[2]}"
    setting password "${part[4]}"
  )

  cat <<CONF
[databases]
sekali =$server$(setting dbname "${part[11]:-${part[2]}}")
* =$server
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = $port
unix_socket_dir =
auth_type = md5
auth_file = $dir/users
server_tls_sslmode = $tls
pool_mode = transaction
default_pool_size = 10
max_client_conn = 500
ignore_startup_parameters = extra_float_digits
log_connections = 0
log_disconnections = 0
CONF
}
