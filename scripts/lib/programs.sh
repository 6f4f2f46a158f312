# shellcheck shell=bash disable=SC2034,SC2154
# Finds, installs and runs the server programs of this machine.

# find_programs NAMES [FOLDER...] sets $bin to the first folder that has all the programs; the name "a|b" means either.
# FOLDERs come before PATH, the newest version first: distributions hide programs there, or put wrappers in PATH that insist
# on the system's own configuration.
find_programs() {
  local names=$1 name folder folders=
  shift
  for folder; do [ ! -d "$folder" ] || folders+=${folders:+$'\n'}$folder; done
  [[ $folders != *$'\n'* ]] || folders=$(sort -rV <<<"$folders")

  bin=
  for folder in ${SEKALI_SERVICES_PATH//:/ } $folders ${PATH//:/ } /usr/sbin /usr/local/sbin; do
    for name in $names; do [ -x "$folder/${name%|*}" ] || [ -x "$folder/${name#*|}" ] || continue 2; done
    bin=$folder
    return 0
  done
  return 1
}

need_programs() { server_locate || die "$service: its programs are gone: run scripts/services down, then up"; }

# install_missing SERVICE... brings the programs that are missing.
install_missing() {
  local s missing='' status=$unavailable
  for s; do
    load "$s"
    server_locate || missing+=${missing:+ }$packages
  done
  [ -n "$missing" ] || return 0

  # An instance with an owner serves a test, and a plain "go test" installs nothing.
  if [ -z "$owner" ] || [ "${SEKALI_SERVICES:-}" = required ]; then
    # shellcheck disable=SC2086
    "$root/scripts/install" $missing 9>&-
    status=$?
  fi
  if [ "$status" = "$unavailable" ]; then
    say "missing server programs: install the packages $missing (Debian's names), start a Docker engine," \
      "or set the URLs of servers in the environment (see scripts/services help)"
    exit "$unavailable"
  fi
  [ "$status" = 0 ] || die "apt-get could not install $missing"

  for s; do
    load "$s"
    server_locate || die "the package $packages did not bring its programs"
  done
}

# as COMMAND... runs with the service's account and nothing of the caller's environment, where PGDATA, ERL_FLAGS or a locale
# would change what the server does. Replaces the shell: call it in a subshell.
as() {
  local path=$bin:${SEKALI_SERVICES_PATH:+$SEKALI_SERVICES_PATH:}/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  local vars=(PATH="$path" HOME="$dir" LANG=C.UTF-8 TMPDIR="$dir/tmp")
  server_environment
  cd "$dir" || exit 1
  if [ "$uid" = 0 ]; then
    exec setpriv --reuid="$account" --regid="$(id -gn "$account")" --init-groups -- env -i "${vars[@]}" "$@"
  fi
  exec env -i "${vars[@]}" "$@"
}

# launch NAME COMMAND...: in the background, in a session of its own, holding none of our locks and pipes.
launch() {
  local file=$home/$instance/$1.pid detach=(setsid)
  shift
  linux || detach=(perl -MPOSIX -e 'setsid; exec @ARGV')
  (as "${detach[@]}" "$@") </dev/null >>"$log" 2>&1 8>&- 9>&- &
  remember "$file" $!
}
