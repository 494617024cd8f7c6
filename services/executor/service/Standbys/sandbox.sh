#!/bin/bash
# sandbox.sh STORAGE OWN DIRECTORIES COMMAND...: runs a command so that it changes nothing. Call it in new mount and PID namespaces.
# The mount points in STORAGE are detached, those in OWN are made empty, and the DIRECTORIES are created. Each is a list of lines.
# All file systems are read-only. /tmp, /run and /var/log are in memory, where /run has no sockets and /var/log no files.
exec 2>&1
readonly NO_SANDBOX=125 SCRATCH=/tmp/.sandbox
((BASHPID == 1)) || exit $NO_SANDBOX
echo 500 >/proc/self/oom_score_adj

{
  xargs --no-run-if-empty --delimiter '\n' umount --no-mtab --lazy --no-canonicalize -- <<<"$1"
  findmnt --raw --noheadings --output TARGET --options rw --types noproc,autofs | while read -r path; do
    mount --no-mtab --internal-only --no-canonicalize --options remount,bind,ro -- "$(printf %b "$path")"
  done
  [[ ! -w / && ! -w /etc && ! -w /var/lib ]] || exit $NO_SANDBOX

  # What the command needs from /tmp stays readable.
  exec {tmp}</tmp
  mount --no-mtab --types tmpfs --options size=64m sandbox /tmp || exit $NO_SANDBOX
  mkdir $SCRATCH $SCRATCH/tmp
  mount --no-mtab --no-canonicalize --bind "/proc/self/fd/$tmp" $SCRATCH/tmp
  find $SCRATCH/tmp -mindepth 1 -maxdepth 1 ! -name "${SCRATCH##*/}" -exec ln --symbolic --target-directory /tmp {} +
  exec {tmp}<&-
  find /run/ /var/log/ -xdev -type d -printf "$SCRATCH%p\0" | xargs --null mkdir --parents
  find /run/ -xdev \( -type l -o -type f -size -8k \) -exec cp --archive --parents --target-directory $SCRATCH {} +
  mount --no-mtab --bind $SCRATCH/var/log /var/log && mount --no-mtab --bind $SCRATCH/run /run || exit $NO_SANDBOX
  xargs --no-run-if-empty --delimiter '\n' mkdir --parents <<<"$3"
  while read -r path; do
    [[ ! -d $path ]] || mount --no-mtab --types tmpfs --read-only empty "$path"
  done <<<"$2"
} 2>/dev/null

shift 3
set -o pipefail
cd / && "$@" 2>&1 </dev/null | tail --bytes 65536
