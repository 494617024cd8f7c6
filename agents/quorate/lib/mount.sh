# shellcheck shell=bash disable=SC2154 # OCF_* variables come from the guard
# Mounting, unmounting and checking, for the file system agents. The state comes from the kernel's mount table.
# shellcheck source-path=SCRIPTDIR source=nfsd.sh
source "${BASH_SOURCE[0]%/*}/nfsd.sh"

readonly BUSY_SECONDS=15 TERM_SECONDS=5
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

# Prints the processes that use files below a directory. "fuser -m" would include all users of the source of a bind mount.
# A process in another mount namespace may use the same path for something else, so it must have the same device mounted there.
users_of() {
  local pattern process
  pattern=$(printf %s "$1" | sed 's/[][*?\\]/\\&/g')
  {
    find /proc/[0-9]*/{cwd,root,exe,fd} -maxdepth 1 -type l \( -lname "$pattern" -o -lname "$pattern/*" \)
    grep -lF -- " $1/" /proc/[0-9]*/maps
  } 2>/dev/null | cut -d/ -f3 | sort -u | while read -r process; do
    if [[ /proc/$process/ns/mnt -ef /proc/self/ns/mnt ]] || grep -qsF " ${numbers[entry]} / $1 " "/proc/$process/mountinfo"; then
      echo "$process"
    fi
  done
}

unmount() {
  local output signal=TERM attempts=0 began=$SECONDS limit grace users
  limit=$(within_timeout "$BUSY_SECONDS")
  grace=$((limit / 2 < TERM_SECONDS ? limit / 2 : TERM_SECONDS))
  while is_mounted "$1"; do
    output=$(umount "$1" 2>&1) && ! is_mounted "$1" && return
    ((attempts++ < 3 || SECONDS - began < limit)) ||
      fail "cannot unmount $1: ${output//$'\n'/ } Stop the processes that use it; force_unmount=\"1\" kills them"
    ((attempts > 1)) || expire_nfs_clients "${numbers[entry]}"
    if is_true "$OCF_RESKEY_force_unmount" || [[ $OCF_RESKEY_force_unmount == safe ]]; then
      [[ $fstype =~ ^(nfs|cifs|smb) ]] && umount -f "$1" && continue
      ((attempts == 2)) && is_true "$OCF_RESKEY_nfsrestart" && restart_nfsd
      mapfile -t users < <(users_of "$1")
      ((${#users[@]} == 0)) || kill -s "$signal" "${users[@]}" 2>/dev/null
      if is_urgent || ((SECONDS - began >= grace)); then signal=KILL; fi
    fi
    sleep 0.3
  done
}

# Unmounts a directory and the mounts below it, the newest first.
unmount_tree() {
  local target below=()
  read_mounts
  for target in "${targets[@]}"; do
    [[ $target != "$1"/* ]] || below=("$target" "${below[@]}")
  done
  for target in "${below[@]}" "$1"; do unmount "$target"; done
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
