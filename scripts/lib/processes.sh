# shellcheck shell=bash disable=SC2034,SC2154
# Recognises, waits for and kills processes. On Linux, a look at a process starts no program.

# process_stat PID sets $stat to the fields of /proc/PID/stat after the name: state, parent, group, session and so on.
process_stat() {
  local line
  { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
  # shellcheck disable=SC2206
  stat=(${line##*) })
  [ ${#stat[@]} -ge 20 ]
}

# born PID sets $born to the time the process started, in the system's own unit; fails when it is gone or a zombie. A number
# is not enough: after a restart of the machine it may belong to somebody else.
born() {
  local stat
  if linux; then
    process_stat "$1" || return 1
    born=${stat[19]}
  else
    # Splitting drops the padding.
    # shellcheck disable=SC2207
    stat=($(LC_ALL=C TZ=UTC ps -o stat= -o lstart= -p "$1"))
    [ ${#stat[@]} -gt 1 ] || return 1
    born=${stat[*]:1}
  fi
  [[ ${stat[0]} != [ZX]* ]]
}

# alive FILE: does the process whose "pid born" the file holds still run? Sets $pid.
alive() {
  local noted
  pid=
  { read -r pid noted <"$1"; } 2>/dev/null || return 1
  born "$pid" && [ "$born" = "$noted" ]
}

remember() { born "$2" && printf '%s %s\n' "$2" "$born" >"$1"; }

# descendants PID prints the process and all below it.
descendants() {
  local p stat
  if linux; then
    for p in /proc/[0-9]*; do
      if process_stat "${p#/proc/}"; then echo "${p#/proc/} ${stat[1]}"; fi
    done
  else
    ps -A -o pid= -o ppid=
  fi | awk -v top="$1" '
    { parent[$1] = $2 }
    END {
      for (p in parent) {
        q = p
        while (q != top && (q in parent) && q != parent[q]) q = parent[q]
        if (q == top) print p
      }
    }'
}

# gone SECONDS PID...: waits until none of them is left.
gone() {
  local end=$((SECONDS + $1)) p
  shift
  for p; do
    while born "$p"; do
      [ $SECONDS -lt $end ] || return 1
      sleep 0.03
    done
  done
}

# crash PID: the whole tree at once, as when the machine loses power. The top is stopped first so that it can start nothing.
crash() {
  local tree
  kill -STOP "$1" 2>/dev/null
  tree=$(descendants "$1")
  # shellcheck disable=SC2086
  kill -KILL $tree 2>/dev/null
  # shellcheck disable=SC2086
  gone 30 $tree
}

# favour PID gives a launched server a larger share of the processors, where that is allowed. Linux shares them among
# sessions, and each PostgreSQL connection is a session: twenty busy ones would leave a broker a twentieth.
favour() {
  local stat
  [ "$uid" = 0 ] && [ -e /proc/self/autogroup ] || return 0
  while born "$1" && process_stat "$1" && [ "${stat[3]}" != "$1" ]; do sleep 0.01; done # until it leads its own session
  { echo -6 >"/proc/$1/autogroup"; } 2>/dev/null || true
}
