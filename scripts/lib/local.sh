# shellcheck shell=bash disable=SC2034,SC2154
# Runs the current service as a process of this machine. docker.sh has the same operations.

local_is_up() { alive "$dir.pid" && server_ready; }

# local_start: from whatever state there is to ready.
local_start() {
  local attempt end size fresh
  need_programs
  for attempt in 1 2 3; do
    fresh=
    if [ ! -e "$dir.prepared" ]; then
      fresh=yes
      if [ $attempt != 1 ] || [ -z "$port" ]; then note local; fi
      prepare_data || { say "$service could not be set up:"; tail -n 20 "$log" >&2; return 1; }
    fi

    size=$(wc -c 2>/dev/null <"$log" || echo 0)
    alive "$dir.pid" || server_run || return 1
    end=$((SECONDS + 300))
    while alive "$dir.pid" && [ $SECONDS -lt $end ]; do
      server_ready && return 0
      sleep 0.1
    done
    end_processes
    # Somebody took the port between the look and the server's start: fresh data may move to another one.
    if [ -n "$fresh" ] && tail -c +$((size + 1)) "$log" | grep -qiE 'in use|eaddrinuse'; then
      rm -f "$dir.prepared"
      continue
    fi
    break
  done
  say "$service did not start; the end of its log $log:"
  tail -n 20 "$log" >&2
  return 1
}

local_stop() {
  need_programs
  shut_down "$stop_signal"
}

local_kill() {
  need_programs
  if alive "$dir.pid"; then server_before_kill; fi
  end_processes
}

local_down() {
  server_locate
  server_before_down
  end_processes
  rm -rf "$dir" "$log" "$dir".{conf,prepared,pem}
}

local_save_log() { :; }

local_exec() { server_locate && as "$@"; }

# prepare_data creates a new data folder.
prepare_data() {
  rm -rf "$dir"
  mkdir -m 700 "$dir" "$dir/tmp" && server_configure || return 1
  if [ -n "${SEKALI_SERVICES_CERTIFICATES:-}" ]; then
    cp "$SEKALI_SERVICES_CERTIFICATES"/{ca.pem,server.pem,server.key} "$dir" &&
      (cd "$dir" && server_demand_certificates) >>"$log" 2>&1 </dev/null || return 1
  fi
  [ "$uid" != 0 ] || chown -R "$account" "$dir"
  server_initialize && : >"$dir.prepared"
}

# shut_down SIGNAL: an orderly end; the data stays.
shut_down() {
  if alive "$dir.pid"; then
    kill "-$1" "$pid"
    gone 60 "$pid" || say "$service did not stop within a minute and was killed"
  fi
  end_processes
}

# end_processes kills whatever is left of the server.
end_processes() {
  if alive "$dir.pid"; then crash "$pid"; fi
  rm -f "$dir.pid"
  server_after_end
  return 0
}
