# shellcheck shell=bash disable=SC2034,SC2154
# PostgreSQL.

variables=SEKALI_POSTGRES_URL
usage='SEKALI_POSTGRES_URL   postgres://user:password@host:port/database'
packages=postgresql
stop_signal=INT # the fast shutdown: it does not wait for clients to leave

server_values() { values=("postgres://sekali:$password@127.0.0.1:$port/sekali?sslmode=disable"); }

server_locate() { find_programs "initdb postgres" /usr/lib/postgresql/*/bin /usr/pgsql-*/bin /opt/homebrew/opt/postgresql*/bin; }

server_configure() { printf '%s\n' "$password" >"$dir/password"; }

server_initialize() {
  # initdb need not wait for the disk; the server does, because tests rely on what a commit means. With md5, a client
  # computes little for each of the many connections.
  (as "$bin/initdb" -D "$dir/data" -U sekali --pwfile="$dir/password" --auth=md5 --encoding=UTF8 --locale=C --no-sync) \
    >>"$log" 2>&1 </dev/null || return 1
  cat >>"$dir/data/postgresql.conf" <<CONF
listen_addresses = '127.0.0.1'
port = $port
# No Unix socket: its lock file would name a crashed server as well.
unix_socket_directories = ''
max_connections = 300
max_prepared_transactions = 20
# A file instead of POSIX shared memory: a killed server leaves nothing outside its folder.
dynamic_shared_memory_type = mmap
log_min_messages = warning
log_line_prefix = '%m [%p] '
CONF
  echo 'CREATE DATABASE sekali' | (as "$bin/postgres" --single -F -D "$dir/data" postgres) >>"$log" 2>&1
}

server_run() {
  # After a crash the number in this file may belong to a zombie, or to another process by now,
  # and the server would refuse to start. Only the number goes: what else the file says guards against orphaned backends.
  [ ! -e "$dir/data/postmaster.pid" ] || sed -i.old 1s/.*/2147483647/ "$dir/data/postmaster.pid"
  rm -f "$dir/data/postmaster.pid.old"
  launch postgres "$bin/postgres" -D "$dir/data"
}

# The postmaster writes its number into the first line and its state into the eighth. A killed one leaves the file.
server_ready() {
  local line lines=()
  { while read -r line; do lines+=("$line"); done <"$dir/data/postmaster.pid"; } 2>/dev/null
  [ "${lines[0]:-}" = "$pid" ] && [ "${lines[7]:-}" = ready ]
}

server_before_down() {
  local segment
  shut_down QUIT
  if [ -e "$dir/data/postmaster.pid" ]; then
    # A killed postmaster leaves the key of its System V segment here, and the segment in the kernel.
    segment=$(awk 'NR == 7 { print $2 }' "$dir/data/postmaster.pid")
    [ -z "$segment" ] || ipcrm -m "$segment" 2>/dev/null
  fi
}
