# shellcheck shell=bash disable=SC2154 # OCF_* variables come from the guard
# The processes that keep a file system busy, and which of them a stop may kill (docs/decisions/0059-busy-and-detached-mounts.md).

readonly TERM_SECONDS=5

# users_of DIRECTORY MAJOR:MINOR: prints the processes that use files below it. "fuser -m" would include all users of the source of a
# bind mount. A process in another mount namespace may use the same path for something else, so it must have the device mounted there.
users_of() {
  local pattern process
  pattern=$(printf %s "$1" | sed 's/[][*?\\]/\\&/g')
  {
    find /proc/[0-9]*/{cwd,root,exe,fd} -maxdepth 1 -type l \( -lname "$pattern" -o -lname "$pattern/*" \)
    grep -lF -- " $1/" /proc/[0-9]*/maps
  } 2>/dev/null | cut -d/ -f3 | sort -u | while read -r process; do
    if [[ /proc/$process/ns/mnt -ef /proc/self/ns/mnt ]] || grep -qsF " $2 / $1 " "/proc/$process/mountinfo"; then
      echo "$process"
    fi
  done
}

# users_of_device MAJOR:MINOR: the same for a file system that has no path. Cached attributes do not wait for a dead NFS server.
users_of_device() {
  local major=${1%:*} minor=${1#*:}
  {
    printf '%s\0' /proc/[0-9]*/{cwd,root,exe,fd/*} | xargs -0 stat -L --cached=always -c '%d %n' |
      grep "^$((minor & 255 | major << 8 | minor >> 8 << 20)) "
    grep -lE "^([^ ]+ ){3}$(printf %02x:%02x "$major" "$minor") " /proc/[0-9]*/maps
  } 2>/dev/null | cut -d/ -f3 | sort -u
}

has_terminal() {
  local stat fields
  read -r stat <"/proc/$1/stat" && read -ra fields <<<"${stat##*) }" && ((fields[4] != 0))
}

# True for init, Quorate and other services. Any unit, container or guest may be part of one, as a script can start them.
is_protected() {
  local group mark own=${QUORATE_GROUP%/run*}
  [[ $1 != @(1|"$PPID") ]] || return 0
  [[ -z $own ]] || ! grep -qF "/quorate-$own/" "/proc/$1/cgroup" || return 1
  if mark=$(grep -zm 1 ^QUORATE_GROUP= "/proc/$1/environ" | tr -d '\0') && [[ -n $mark ]]; then
    [[ $mark != "QUORATE_GROUP=$own"/* ]]
    return
  fi
  if grep -q ^quorate- "/proc/$1/comm" || is_in_container "$1"; then return 0; fi
  # A cgroup that also has init or the guard in it says nothing about the process.
  while read -r group; do
    [[ ! $group =~ /(quorate-[^/]*/|init\.scope$|machine(\.slice)?/)|[0-9a-f]{64}(\.scope)?(/container)?$ ]] || return 0
    case $group in
      */user.slice/*) ;;
      */ssh.service | */sshd.service | */ssh*@*.service | *getty@*.service) has_terminal "$1" || return 0 ;;
      *.service | *.service/* | *.mount) return 0 ;;
    esac
  done < <(grep -vxFf <(cat /proc/{1,"$PPID"}/cgroup) "/proc/$1/cgroup")
  return 1
} 2>/dev/null

is_forced() { is_true "$OCF_RESKEY_force_unmount" || [[ $OCF_RESKEY_force_unmount == safe ]]; }

# Prints a sentence that names the first few processes of the array "holders".
describe_holders() {
  local process names=()
  for process in "${holders[@]:0:5}"; do names+=("$process ($(cat "/proc/$process/comm" 2>/dev/null))"); done
  ((${#names[@]} == 0)) || echo " It is used by ${names[*]}. Stop these processes; force_unmount=\"1\" kills them"
}

# evict SECONDS MAY_KILL: signals "holders" with SIGTERM, and with SIGKILL from the moment that it keeps in "kill_at".
# Without force_unmount it spares them all if one is protected, because the file system stays busy anyway.
evict() {
  local process signal=TERM
  ((${#holders[@]})) || return 0
  if ! is_forced; then
    is_true "$2" || return 0
    for process in "${holders[@]}"; do ! is_protected "$process" || return 0; done
  fi
  if [[ -z $kill_at ]]; then
    kill_at=$((SECONDS + ($1 / 2 < TERM_SECONDS ? $1 / 2 : TERM_SECONDS)))
  elif is_urgent || ((SECONDS >= kill_at)); then
    signal=KILL
  fi
  for process in "${holders[@]}"; do ((process == $$)) || kill -s "$signal" "$process" 2>/dev/null; done
}
