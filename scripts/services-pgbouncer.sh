# shellcheck shell=bash
# The part of scripts/services that puts PgBouncer, in transaction mode, in front of all databases of a PostgreSQL server.

# upstream prints the URL of that server: the instance's own, or else the one in the environment.
upstream() (
  if ! given postgres && load postgres; then
    value SEKALI_POSTGRES_URL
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
  local part server tls=prefer
  [[ $1 =~ $form ]] || die "pgbouncer needs SEKALI_POSTGRES_URL as postgres://user:password@host:port/database"
  part=("${BASH_REMATCH[@]}")
  if [[ ${part[12]} =~ [?\&]sslmode=([a-z-]+) ]]; then tls=${BASH_REMATCH[1]}; fi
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

pgbouncer_prepare() {
  upstream >"$dir/upstream"
  pgbouncer_config "$(upstream)" >"$dir/pgbouncer.ini"
  printf '"sekali" "%s"\n' "$password" >"$dir/users"
}

# pgbouncer_up comes after PostgreSQL's start, when its port is certain.
pgbouncer_up() {
  local SEKALI_SERVICES_VIA=local
  if ! given pgbouncer; then
    [ -n "$(upstream)" ] || die "pgbouncer needs a PostgreSQL: run scripts/services up postgres, or set SEKALI_POSTGRES_URL"
    # A container reaches only the PostgreSQL of compose.yaml.
    if ! given postgres && load postgres; then SEKALI_SERVICES_VIA=$via; fi

    load pgbouncer
    if [ "$via" = local ] && [ "$(cat "$dir/upstream" 2>/dev/null)" != "$(upstream)" ]; then local_down pgbouncer; fi
  fi
  up_together pgbouncer
}
