# shellcheck shell=bash disable=SC2034,SC2154
# MariaDB, or MySQL if its programs are found first.

variables=SEKALI_MARIADB_DSN
usage='SEKALI_MARIADB_DSN    user:password@tcp(host:port)/database'
packages=mariadb-server-core
system_account=mysql

server_values() { values=("sekali:$password@tcp(127.0.0.1:$port)/sekali"); }

server_locate() { find_programs "mariadbd|mysqld"; }

server_configure() {
  cat >"$dir/init.sql" <<SQL
CREATE USER IF NOT EXISTS sekali@'%' IDENTIFIED BY '$password';
GRANT ALL ON *.* TO sekali@'%' WITH GRANT OPTION;
CREATE DATABASE IF NOT EXISTS sekali;
SQL
}

server_initialize() {
  local d share
  if [ ! -x "$bin/mariadbd" ]; then
    (as "$bin/mysqld" --no-defaults --initialize-insecure --datadir="$dir/data") >>"$log" 2>&1
    return
  fi

  # What mariadb-install-db does, without the help texts and the sys schema, and without its need of further packages.
  # root comes in through the socket only, and only as the account itself.
  # The files have the name of MySQL before MariaDB 11.
  share=
  for d in "$bin"/../share/{mysql/mysql,mariadb/mysql,mysql/mariadb,mariadb/mariadb}; do [ ! -e "${d}_system_tables.sql" ] || share=$d; done
  [ -n "$share" ] || { say "no mariadb_system_tables.sql beside $bin"; return 1; }
  mkdir "$dir/data" && { [ "$uid" != 0 ] || chown "$account" "$dir/data"; }
  {
    # One statement a line: the bootstrap parser knows no other.
    printf '%s\n' 'CREATE DATABASE mysql;' 'USE mysql;' "SET @auth_root_socket = '$account';"
    cat "$share"_system_tables.sql "$share"_performance_tables.sql "$share"_system_tables_data.sql "${share%/*}"/maria_add_gis_sp_bootstrap.sql
  } | (as "$bin/mariadbd" --no-defaults --bootstrap --silent-startup --datadir="$dir/data" --log-warnings=0 \
    --enforce-storage-engine= --innodb-flush-log-at-trx-commit=0 --skip-name-resolve) >>"$log" 2>&1
}

server_run() {
  local server=$bin/mariadbd
  [ -x "$server" ] || server=$bin/mysqld
  # After a crash the number in this file may belong to another process by now.
  rm -f "$dir/socket.lock"
  launch mariadb "$server" --no-defaults --datadir="$dir/data" --socket="$dir/socket" --pid-file="$dir/pid" \
    --bind-address=127.0.0.1 --port="$port" --loose-mysqlx=0 --max-allowed-packet=16M --skip-name-resolve \
    --max-connections=300 --max-connect-errors=1000000000 --init-file="$dir/init.sql" --character-set-server=utf8mb4
}

server_ready() { greets "$port" '?*'; }
