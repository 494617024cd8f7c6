# shellcheck shell=bash
# Finds a file system that is in no mount table but still in use, as after "umount --lazy".

readonly INITIAL_PID_NAMESPACE='pid:[4026531836]'

# number_of DEVICE: sets "number" to MAJOR:MINOR.
number_of() {
  number=$(stat -L -c %t:%T -- "$1") || fail "cannot examine $1"
  number=$((16#${number%:*})):$((16#${number#*:}))
}

# The kernel refuses an exclusive open until the last write of an unmount is done.
is_claimed() {
  # shellcheck disable=SC2016 # variables of Perl
  perl -MFcntl -e 'exit(!sysopen(DEVICE, $ARGV[0], O_RDONLY | O_EXCL | O_NONBLOCK) && $!{EBUSY} ? 10 : 11)' -- "$1"
  case $? in
    10) return 0 ;;
    11) return 1 ;;
  esac
  fail "cannot check whether $1 is in use; install or repair perl"
}

# is_other_claim DEVICE MAJOR:MINOR: a path of a multipath device, the disk of DRBD, swap and a partitioned disk are claimed too.
is_other_claim() {
  local content
  compgen -G "/sys/dev/block/$2/holders/*" >/dev/null || compgen -G "/sys/dev/block/$2/../holders/*" >/dev/null ||
    { content=$(blkid -p -o export -- "$1") && [[ $content != *USAGE=filesystem* ]]; }
}

# is_mounted_anywhere DEVICE MAJOR:MINOR: in any mount namespace. Btrfs lists a number of its own, and any one of its devices.
is_mounted_anywhere() {
  local members name origin
  ! grep -qsE "^[0-9]+ [0-9]+ $2 " /proc/[0-9]*/mountinfo || return 0
  name=$(realpath -- "$1")
  members=$(compgen -G "/sys/fs/btrfs/*/devices/${name##*/}") || return 1
  while read -r origin; do
    name=$(realpath -- "$origin")
    [[ ! -e ${members%/*}/${name##*/} ]] || return 0
  done < <(grep -hsoP ' - btrfs \K\S+' /proc/[0-9]*/mountinfo | sort -u)
  return 1
}

# is_detached DEVICE: also sets "number". Nodes in containers may share the kernel and the device, so there only a process is evidence.
is_detached() {
  local disk=$1
  [[ ! -f $disk ]] || read -r disk < <(losetup --noheadings --output NAME --associated "$disk")
  [[ -b $disk ]] || return 1
  number_of "$disk"
  if [[ $(readlink /proc/self/ns/pid) == "$INITIAL_PID_NAMESPACE" ]]; then
    is_claimed "$disk" && ! is_mounted_anywhere "$disk" "$number" && ! is_other_claim "$disk" "$number" && is_claimed "$disk"
  else
    [[ -n $(users_of_device "$number") ]] && ! is_mounted_anywhere "$disk" "$number"
  fi
}
