#!/bin/sh
# Runs a real "systemd --user" with the units in DIRECTORY/.config/systemd/user until standard input closes.
# It has its own cgroup, mount and network namespaces. DIRECTORY/run is its /run and its XDG_RUNTIME_DIR.
set -eu
directory=$1
case ${2:-} in
'')
  group=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)/quorate-test-systemd-$$
  mkdir "$group"
  sh "$0" "$directory" enter "$group" &
  cat >/dev/null
  echo 1 >"$group/cgroup.kill"
  for _ in $(seq 100); do
    grep -q 'populated 1' "$group/cgroup.events" || break
    sleep 0.1
  done
  find "$group" -depth -type d -exec rmdir {} +
  ;;
enter)
  echo 0 >"$3/cgroup.procs"
  exec unshare --cgroup --mount --net sh "$0" "$directory" run
  ;;
run)
  mount --bind "$directory/run" /run
  mount -t tmpfs none /sys/fs/cgroup
  mount -t cgroup2 none /sys/fs/cgroup
  printf '[Unit]\nDefaultDependencies=no\n' >"$directory/.config/systemd/user/idle.target"
  exec env -i HOME="$directory" XDG_RUNTIME_DIR="$directory/run" SYSTEMD_UNIT_PATH="$directory/.config/systemd/user" \
    /lib/systemd/systemd --user --unit=idle.target
  ;;
esac
