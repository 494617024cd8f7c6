# shellcheck shell=bash disable=SC2154 # OCF_* variables come from the guard
# Mounting, unmounting and checking, for the file system agents. The state comes from the kernel's mount table.
# shellcheck source-path=SCRIPTDIR source=nfsd.sh
source "${BASH_SOURCE[0]%/*}/nfsd.sh"
# shellcheck source=holders.sh
source "${BASH_SOURCE[0]%/*}/holders.sh"

readonly BUSY_SECONDS=15
mountpoint=${OCF_RESKEY_mountpoint:-} fstype=${OCF_RESKEY_fstype:-} options=${OCF_RESKEY_options:-}

has_option() { [[ ,$options, =~ ,($1)(=[^,]*)?, ]]; }

# Fills the arrays targets, sources, types and numbers (major:minor), in the order of mounting.
read_mounts() {
  local table number target rest type origin
  table=$(</proc/self/mountinfo)
  [[ -n $table ]] || fail "cannot read the mount table; check that /proc is mounted"
  targets=() sources=() types=() numbers=()
  while read -r _ _ number _ target rest; do
    rest=${rest#* - }
    type=${rest%% *} origin=${rest#* }
    [[ $type != autofs ]] || continue
    printf -v target %b "${target//\\/\\0}"
    targets+=("$target") sources+=("${origin%% *}") types+=("$type") numbers+=("$number")
  done <<<"$table"
}

# is_mounted DIRECTORY: sets "entry" to the index of the topmost mount there.
is_mounted() {
  read_mounts
  for ((entry = ${#targets[@]} - 1; entry >= 0; entry--)); do
    [[ ${targets[entry]} != "$1" ]] || return 0
  done
  return 1
}

# Following links blocks on an unresponsive server, so the path is first tried as it is written.
resolve_mountpoint() {
  [[ $mountpoint == /* ]] || fail_with "$OCF_ERR_CONFIGURED" "mountpoint '$mountpoint' is not an absolute path"
  is_mounted "${mountpoint%/}" && mountpoint=${mountpoint%/} && return
  mountpoint=$(realpath -m -- "$mountpoint") || fail "cannot resolve the mount point $OCF_RESKEY_mountpoint"
  [[ $mountpoint != / ]] || fail_with "$OCF_ERR_CONFIGURED" "the root directory cannot be the mount point of a service"
}

# mount_from SOURCE
mount_from() {
  [[ -e $mountpoint ]] || must "cannot create the mount point" mkdir -p -- "$mountpoint"
  must "cannot mount $1" mount ${fstype:+-t "$fstype"} ${options:+-o "$options"} "$1" "$mountpoint"
}

# is_silent DIRECTORY: true for an NFS mount whose server does not respond. Uses "entry".
is_silent() {
  local seconds=2
  [[ ${types[entry]} == nfs?(4) ]] || return 1
  ! is_urgent || seconds=0.5
  timeout "$seconds" stat -f -- "$1" &>/dev/null
  (($? == 124))
}

# Fails the pending requests, and unmounts unless that is busy. Neither the path nor the helper nor the farewell may wait for the server.
abort_requests() { timeout 0.5 umount --force --no-canonicalize --internal-only -- "$1"; }

# unmount DIRECTORY [MAY_KILL]
unmount() {
  local output attempts=0 began=$SECONDS limit kill_at='' holders=() unmounter=umount
  limit=$(within_timeout "$BUSY_SECONDS")
  while is_mounted "$1"; do
    [[ $unmounter != umount ]] || ! is_silent "$1" || unmounter=abort_requests
    output=$("$unmounter" "$1" 2>&1)
    is_mounted "$1" || return 0
    mapfile -t holders < <(users_of "$1" "${numbers[entry]}")
    ((attempts++ < 3 || SECONDS - began < limit)) || fail "cannot unmount $1: ${output//$'\n'/ }$(describe_holders)"
    ((attempts > 1)) || expire_nfs_clients "${numbers[entry]}"
    if is_forced; then
      [[ $fstype =~ ^(nfs|cifs|smb) && $unmounter == umount ]] && umount -f "$1" && continue
      ((attempts == 2)) && is_true "$OCF_RESKEY_nfsrestart" && restart_nfsd
    fi
    evict "$limit" "$2"
    sleep 0.3
  done
}

# unmount_tree DIRECTORY [MAY_KILL]: also unmounts what is below it, the newest first. Those mounts may not be the service's.
unmount_tree() {
  local target below=()
  read_mounts
  for target in "${targets[@]}"; do
    [[ $target != "$1"/* ]] || below=("$target" "${below[@]}")
  done
  for target in "${below[@]}"; do unmount "$target"; done
  unmount "$@"
}

# Runs beside a slow stop of the service, until it is killed. Processes that write to a silent server can end only this way.
agent_abort() {
  while is_mounted "$mountpoint" && ! is_silent "$mountpoint"; do sleep 0.5; done
  while is_mounted "$mountpoint"; do
    abort_requests "$mountpoint" 2>/dev/null
    sleep 0.05
  done
}

write_test_file() {
  local file result
  file=$(mktemp "$mountpoint/.quorate-check.XXXXXX") || return
  dd if=/dev/zero of="$file" bs=512 count=1 conv=fsync status=none
  result=$?
  rm -f -- "$file"
  return "$result"
}

# A full file system, or a server that denies access to root, is working: a failover would not change the result.
check_access() {
  local output
  output=$("${@:2}" 2>&1 >/dev/null) || [[ $output =~ No\ space\ left|quota\ exceeded|Permission\ denied ]] ||
    fail "cannot $1 $mountpoint: ${output//$'\n'/ }"
}

# Depth 10 reads the directory; depth 20 also writes a file.
check_mount() {
  ! is_true "$OCF_RESKEY_quick_status" || return 0
  check_access access stat -- "$mountpoint"
  ((OCF_CHECK_LEVEL < 10)) || check_access read ls -U -- "$mountpoint"
  ((OCF_CHECK_LEVEL < 20)) || has_option ro || check_access "write to" write_test_file
}
