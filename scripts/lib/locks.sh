# shellcheck shell=bash disable=SC2034,SC2154
# Locks between runs of scripts/services, and the base folder that they share.

# lock FD FILE takes an exclusive lock. down deletes lock files, so a lock counts only on the file that still has the name.
lock() {
  local folder=${2%/*}
  while :; do
    [ -d "$folder" ] || mkdir -p "$folder" || exit 1
    if ! { eval "exec $1>>\"\$2\""; } 2>/dev/null; then
      if [ -d "$folder" ] && [ ! -w "$folder" ]; then die "cannot write to $folder"; fi
      continue
    fi

    lock_descriptor "$1" "$2"
    case $? in
      0) return ;;
      3) ;;
      *) die "another scripts/services has held $2 for ten minutes" ;;
    esac
  done
}

# lock_descriptor FD FILE waits for the lock. Its status is 3 if FILE no longer names the open file.
lock_descriptor() {
  if linux && has flock; then
    flock -w 600 "$1" || return 1
    [ "$2" -ef "/dev/fd/$1" ] || return 3
  else
    # macOS has Perl. The lock belongs to the open file, so it outlasts Perl.
    has perl || die "flock is missing: install the package util-linux"
    LC_ALL=C perl -e 'alarm 600; flock STDOUT, 2 or exit 1; exit 3 if (stat STDOUT)[1] != (stat shift)[1]' "$2" >&"$1"
  fi
}

open_base() {
  # shellcheck disable=SC2174
  if [ ! -d "$base" ]; then mkdir -p -m 711 "$base" || exit 1; fi
  # Another user could exchange files in a folder of his own.
  [ -O "$base" ] || die "$base belongs to another user: set SEKALI_SERVICES_DIR to a folder of your own"
}

# sweep removes what the last instance leaves, so that down really leaves nothing.
sweep() {
  lock 8 "$base/lock"
  rmdir "$home" 2>/dev/null
  [ -n "$(find "$base" -mindepth 1 ! -path "$base/lock" 2>/dev/null | head -n 1)" ] || { rm -f "$base/lock" && rmdir "$base" 2>/dev/null; }
  exec 8>&-
}
