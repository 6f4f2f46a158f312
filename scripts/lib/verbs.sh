# shellcheck shell=bash disable=SC2034,SC2154
# The verbs that inspect and operate existing servers.

is_up() { [ -n "$via" ] && "${via}_is_up"; }

need_note() { [ -n "$via" ] || die "$service is not up: run scripts/services up $service"; }

print_env() {
  local s v i values n=0
  for s; do
    load "$s"
    if given; then
      for v in $variables; do
        [ -z "${!v:-}" ] || printf "export %s='%s'\n" "$v" "${!v}"
      done
    else
      [ -n "$via" ] || [ -n "$named" ] || continue
      need_note
      server_values
      i=0
      for v in $variables; do
        printf "export %s='%s'\n" "$v" "${values[i]}"
        i=$((i + 1))
      done
    fi
    n=$((n + 1))
  done
  [ $n -gt 0 ] || die "nothing is up: run scripts/services up"
}

status() {
  local s failed=
  for s; do
    load "$s"
    if given; then
      printf '%-9s given by the environment\n' "$s"
    elif is_up; then
      printf '%-9s up       port %s, %s, log %s\n' "$s" "$port" "$via" "$log"
    elif [ -n "$via" ]; then
      printf '%-9s stopped  port %s, %s, log %s\n' "$s" "$port" "$via" "$log"
      failed=yes
    else
      printf '%-9s down\n' "$s"
      [ -z "$named" ] && [ -n "$optional" ] || failed=yes
    fi
  done
  [ -z "$failed" ]
}

# operate VERB SERVICE...: stop, kill, start, restart.
operate() {
  local verb=$1 s step
  shift
  for s; do
    load "$s"
    ! given || die "$s is given by the environment: scripts/services does not $verb a server that it did not start"
    need_note
  done

  lock 9 "$home/$instance.lock"
  for s; do
    load "$s"
    need_note
    for step in ${verb/restart/stop start}; do
      "${via}_$step" && continue
      [ "$via" = local ] || say "docker compose could not $verb $s"
      exit 1
    done
  done
}

print_logs() {
  local s
  for s; do
    load "$s"
    need_note
    "${via}_save_log"
    echo "$log"
  done
}

ctl() {
  local s
  for s in $all; do
    load "$s"
    [ -z "$ctl_program" ] || break
  done
  need_note
  "${via}_exec" "$ctl_program" ${1+"$@"}
}
