# shellcheck shell=bash disable=SC2034,SC2154
# Which services there are, and the note that an instance keeps for each of them.

# list_services sets $all to the names of the services.
list_services() {
  local file
  all=
  for file in "$root"/scripts/servers/[0-9][0-9]-*.sh; do
    file=${file##*/??-}
    all+=${all:+ }${file%.sh}
  done
}

known() { case " $all " in *" $1 "*) ;; *) die "unknown service \"$1\": there are $all" ;; esac; }

# load SERVICE makes it the current $service: it reads its definition, and its note with via, password, ports and account.
# It fails if there is no note.
# shellcheck source=/dev/null
load() {
  local name
  service=$1
  dir=$home/$instance/$1
  log=$dir.log
  . "$root/scripts/lib/defaults.sh"
  . "$root"/scripts/servers/[0-9][0-9]-"$1.sh"

  for name in via password account $port_names; do eval "$name="; done
  [ -e "$dir.conf" ] && . "$dir.conf"
}

# given: does the environment name a server that is not ours? Our own passwords are recognised, so that a shell which
# has evaluated env can still say up and down.
given() {
  local first=${variables%% *}
  [ "$instance" = shared ] || return 1
  case ${!first:-} in
    '' | *:sekali-test-[0-9a-f]*@*127.0.0.1:*) return 1 ;;
  esac
}

# note VIA writes and loads a new note, with ports of its own.
note() {
  local i kinds lines
  read -ra kinds <<<"$port_names"
  lines=("via=$1" "password=sekali-test-$(od -An -N12 -tx1 /dev/urandom | tr -d ' \n')" "account=$(account)")

  lock 8 "$base/lock"
  free_ports ${#kinds[@]}
  for i in "${!kinds[@]}"; do lines+=("${kinds[i]}=${ports[i]}"); done
  printf '%s\n' "${lines[@]}" >"$dir.conf"
  exec 8>&-
  load "$service"
}

# has_notes reports whether the instance has a service left.
has_notes() {
  set -- "$home/$instance"/*.conf
  [ -e "$1" ]
}

# account prints the user that the server runs as: never root.
account() {
  [ "$uid" = 0 ] || { id -un; return; }
  if id "$system_account" >/dev/null 2>&1; then echo "$system_account"; else echo nobody; fi
}
