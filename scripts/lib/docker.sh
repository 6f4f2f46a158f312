# shellcheck shell=bash disable=SC2034,SC2154
# Runs the current service as a container of compose.yaml. local.sh has the same operations.

docker_works() { has docker && docker info >/dev/null 2>&1 && docker compose version >/dev/null 2>&1; }

# compose_env prints the ports and passwords of the instance, under the names that compose.yaml has for them.
compose_env() {
  local s name
  for s in $all; do
    load "$s" || continue
    for name in $port_names password; do echo "sekali_${s}_$name=${!name}"; done
    server_compose_env
  done | awk -F = '{ print toupper($1) substr($0, length($1) + 1) }'
}

# compose ARGUMENT... on the instance's project. Several run at once, so none may see a half-written file.
compose() {
  local file=$home/$instance/compose.env
  compose_env >"$file.$$.$service" && mv -f "$file.$$.$service" "$file" || return 1
  docker compose --project-name "sekali-$checkout-$instance" --env-file "$file" --file "$root/compose.yaml" "$@" </dev/null 9>&-
}

docker_is_up() { [ -n "$(compose ps --status running --quiet "$service" 2>/dev/null)" ]; }

docker_start() {
  local attempt out
  for attempt in 1 2 3; do
    out=$(compose up --detach --wait --wait-timeout 180 "$service" 2>&1) && {
      server_container_ready
      return
    }
    case $out in
      *"already allocated"* | *"already in use"*) note docker ;;
      *) break ;;
    esac
  done
  say "docker compose could not start $service:"
  printf '%s\n' "$out" >&2
  return 1
}

docker_stop() { compose stop --timeout 60 "$service" >/dev/null 2>&1; }

docker_kill() { compose kill --signal KILL "$service" >/dev/null 2>&1; }

docker_down() {
  compose rm --stop --force --volumes "$service" >/dev/null 2>&1
  rm -f "$log" "$dir".{conf,pem}
  # The network goes with the last service.
  has_notes || compose down --volumes >/dev/null 2>&1
}

docker_save_log() { compose logs --no-color --no-log-prefix "$service" >"$log" 2>&1; }

docker_exec() { compose exec -T "$service" "$@"; }
