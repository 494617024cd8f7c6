#!/bin/sh
# Runs a real "systemd --user" with the units in DIRECTORY/units until standard input closes.
# It has its own cgroup, mount and network namespaces. Reach it with XDG_RUNTIME_DIR=DIRECTORY/run.
set -eu
directory=$1
case ${2:-} in
'')
  group=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)/quorate-test-systemd-$$
  mkdir "$group" "$directory/run"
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
  mount -t tmpfs none /run
  mkdir -p /run/systemd/system
  mount -t tmpfs none /sys/fs/cgroup
  mount -t cgroup2 none /sys/fs/cgroup
  printf '[Unit]\nDefaultDependencies=no\n' >"$directory/units/idle.target"
  exec env -i HOME="$directory" XDG_RUNTIME_DIR="$directory/run" SYSTEMD_UNIT_PATH="$directory/units" \
    /lib/systemd/systemd --user --unit=idle.target
  ;;
esac
