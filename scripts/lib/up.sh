# shellcheck shell=bash disable=SC2034,SC2154
# The verbs that create and delete servers: up, down and run.

# choose sets $choice: where a new server comes from.
choose() {
  choice=${SEKALI_SERVICES_VIA:-}
  case $choice in
    docker | local) ;;
    '') if docker_works; then choice=docker; else choice=local; fi ;;
    *) die "SEKALI_SERVICES_VIA is \"$choice\": set it to docker or local" ;;
  esac
}

up() {
  local s first=() last=()
  open_base
  lock 9 "$home/$instance.lock"
  for s; do
    load "$s"
    if [ -z "$late" ]; then first+=("$s"); else last+=("$s"); fi
  done

  [ ${#first[@]} = 0 ] || up_together "${first[@]}" || return
  for s in ${last[@]+"${last[@]}"}; do
    (
      load "$s"
      given || server_before_up
      up_together "$s"
    ) || return
  done
}

up_together() {
  local s pids=() wanted=() started=$SECONDS failed=
  for s; do
    load "$s"
    if given; then
      say "$s is given by the environment"
      continue
    fi
    if is_up; then say "$s is up on port $port ($via)"; else wanted+=("$s"); fi
  done
  [ ${#wanted[@]} -gt 0 ] || return 0

  choose
  # shellcheck disable=SC2174
  mkdir -p -m 711 "$home" "$home/$instance"
  [ -z "$owner" ] || remember "$home/$instance/owner" "$owner" || die "there is no process $owner to own the instance"
  if [ "$choice" = local ]; then install_missing "${wanted[@]}"; fi # the accounts come with the packages
  for s in "${wanted[@]}"; do
    load "$s"
    [ -n "$via" ] || note "$choice"
  done

  for s in "${wanted[@]}"; do
    (
      load "$s"
      "${via}_start" || exit 1
      say "$s is up on port $port ($via, $((SECONDS - started)) s)"
    ) &
    pids+=($!)
  done
  for s in "${pids[@]}"; do wait "$s" || failed=yes; done
  [ -z "$failed" ]
}

down() {
  [ -d "$home" ] || return 0
  open_base
  down_instance "$@"
  [ "$instance" != shared ] || down_abandoned
  sweep
}

down_instance() {
  local s
  lock 9 "$home/$instance.lock"
  for s; do
    load "$s"
    [ -n "$via" ] || continue
    "${via}_down"
    say "$s is down"
  done
  has_notes || rm -rf "${home:?}/$instance" "$home/$instance.lock"
  exec 9>&-
}

# down_abandoned ends the instances whose owner has died, and, if no service was named, the instances without an owner.
down_abandoned() {
  local folder instance
  for folder in "$home"/*; do
    instance=${folder##*/}
    if [ ! -d "$folder" ] || [ "$instance" = shared ]; then continue; fi
    if alive "$folder/owner"; then
      say "instance $instance stays: process $pid is using it"
    elif [ -e "$folder/owner" ] || [ -z "$named" ]; then
      # shellcheck disable=SC2086
      down_instance $all
    fi
  done
}

# run COMMAND... with the services in $names.
run() {
  local s
  self=("$0" --instance "$instance") ours=()
  for s in "${names[@]}"; do "${self[@]}" status "$s" >/dev/null || ours+=("$s"); done
  # Also when the user interrupts the command; it gets the signal itself.
  trap '[ ${#ours[@]} = 0 ] || "${self[@]}" down "${ours[@]}"' EXIT
  trap : INT TERM
  "${self[@]}" up "${names[@]}" || exit 1
  eval "$("${self[@]}" env "${names[@]}")"
  "$@"
}
