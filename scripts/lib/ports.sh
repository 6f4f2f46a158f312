# shellcheck shell=bash disable=SC2034,SC2154
# Finds free ports, and probes the ports of our servers.

listening() { { true 3<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null; }

# free_ports N sets $ports. The range lies below the one from which the kernel takes ports for outgoing connections, so a port
# stays free while its server is stopped. Ports that any checkout of this user has noted are left alone for the same reason.
free_ports() {
  local taken p
  taken=" $(cat "$base"/*/*/*.conf 2>/dev/null | sed -n 's/^[a-z_]*port=//p' | tr '\n' ' ') "
  ports=()
  while [ ${#ports[@]} -lt "$1" ]; do
    p=$((20000 + (RANDOM * 32768 + RANDOM) % 12000))
    case $taken in *" $p "*) continue ;; esac
    listening "$p" && continue
    ports+=("$p")
    taken="$taken$p "
  done
}

# greets PORT PATTERN [HELLO]: does the server answer with its protocol's first words? An open port is not enough.
greets() {
  local answer=
  {
    exec 3<>"/dev/tcp/127.0.0.1/$1" || return 1
    # shellcheck disable=SC2059
    [ -z "${3:-}" ] || printf "$3" >&3
    # Null bytes end a read; what counts comes before the third one.
    IFS= read -r -t 5 -n 7 -d '' answer <&3 || true
    [ -n "$answer" ] || IFS= read -r -t 5 -n 7 -d '' answer <&3 || true
    exec 3>&-
  } 2>/dev/null
  # shellcheck disable=SC2254
  case $answer in $2) return 0 ;; esac
  return 1
}
