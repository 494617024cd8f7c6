# shellcheck shell=bash
# The kernel's NFS server. Its systemd unit remains active after the server threads are gone.

readonly NFSD=/proc/fs/nfsd ETAB=/var/lib/nfs/etab
# Holds "SCOPE RESOURCE" while an nfsserver resource is started under systemd.
readonly NFS_SERVER_RECORD=/run/quorate-nfsserver
# shellcheck disable=SC2034 # used by the agents
readonly NFS_INIT=${BASH_SOURCE[0]%/*}/nfs-init

has_nfsd_threads() { [[ -r $NFSD/threads && $(<"$NFSD/threads") != 0 ]]; }

# nfs_daemons PATTERN: prints the /proc directory of each such daemon. A container with its own network has its own NFS server.
nfs_daemons() {
  local comm process
  grep -lsxE "$1" /proc/[0-9]*/comm | while read -r comm; do
    process=${comm%/comm}
    grep -qs '^State:.[^Z]' "$process/status" || continue
    [[ -e $process/ns/pid && ! $process/ns/pid -ef /proc/$$/ns/pid && ! $process/ns/net -ef /proc/$$/ns/net ]] || echo "$process"
  done
}

# The kernel asks one of these daemons whether a client may use an export.
has_mountd() { [[ -n $(nfs_daemons 'rpc\.mountd|nfsv4\.exportd') ]]; }

is_nfs_serving() { has_nfsd_threads && has_mountd; }

# Prints the files that nfsdcld has open, or nothing if it does not run.
nfsdcld_files() {
  local process
  nfs_daemons nfsdcld | while read -r process; do readlink -- "$process"/fd/*; done
}

# The unit is active before nfsdcld has opened its database. Only then does nfsdcld watch for the kernel's pipe.
is_nfsdcld_ready_or_absent() {
  local files
  files=$(nfsdcld_files)
  [[ -z $files || $files == *anon_inode:inotify* ]]
}

# The kernel removes its pipe if nfsdcld does not open it within a second of the server's start.
kernel_uses_nfsdcld() { grep -q '/nfsd/cld$' <<<"$(nfsdcld_files)"; }

# start_nfsd [THREADS]: the kernel takes the NFSv4 server scope from the host name of the process that starts the threads.
start_nfsd() {
  local scope
  wait_until "$(within_timeout 10)" is_nfsdcld_ready_or_absent || log "starting the NFS server although nfsdcld is not ready"
  if read -r scope _ 2>/dev/null <"$NFS_SERVER_RECORD"; then
    # shellcheck disable=SC2016 # expanded by the inner shell
    unshare --uts sh -c 'hostname "$0" && exec rpc.nfsd "$@"' "$scope" "$@"
  else
    rpc.nfsd "$@"
  fi
}

# Closes the files that nfsd holds open, and begins a grace period. The export table is not changed.
restart_nfsd() {
  local threads
  read -r threads 2>/dev/null <"$NFSD/threads" && ((threads > 0)) || return 0
  rpc.nfsd 0
  # nfsdcld spins on the pipe of the stopped server. If it misses the next pipe for a second, the kernel drops it and it spins forever.
  if systemctl is-active --quiet nfsdcld.service 2>/dev/null; then
    systemctl reset-failed nfsdcld.service
    systemctl restart --job-mode=ignore-dependencies nfsdcld.service
  fi
  exportfs -f
  start_nfsd "$threads"
}

# Fills the arrays entries, paths and clients.
read_exports() {
  local path client
  entries=() paths=() clients=()
  [[ -e $ETAB ]] || return 0
  while read -r path client; do
    entries+=("$path $client")
    printf -v path %b "${path//\\/\\0}"
    paths+=("$path") clients+=("${client%%(*}")
  done <"$ETAB" || fail "cannot read the export table $ETAB"
}

# expire_nfs_clients MAJOR:MINOR. Before Linux 6.9, files that NFSv4 clients have open keep a file system busy after its last export
# is removed. An expired client reopens its other files but loses its locks, so a client with locks elsewhere is not expired.
expire_nfs_clients() {
  local client superblock major=${1%:*} minor=${1#*:}
  has_nfsd_threads || return 0
  read_exports
  ! stat -c %d -- "${paths[@]}" 2>/dev/null | grep -qx $((minor & 255 | major << 8 | minor >> 8 << 20)) || return 0
  printf -v superblock 'superblock: "%02x:%02x:' "$major" "$minor"
  for client in "$NFSD"/clients/*; do
    grep -qsF "$superblock" "$client/states" || continue
    grep -F 'type: lock' "$client/states" | grep -qvF "$superblock" || echo expire >"$client/ctl"
  done
}
