# shellcheck shell=bash disable=SC2154 # OCF_* variables come from the guard
# The nfsserver type under systemd. The node's NFS server may already run, as Debian starts it at boot. The resource is started when
# that server uses the resource's NFSv4 scope and client database. quorate-rmtab moves the state of NFSv3.
#
# Only the threads and nfsdcld are restarted: a restart of nfs-server.service would remove the exports of other services.

readonly shared=${OCF_RESKEY_nfs_shared_infodir:+$OCF_RESKEY_nfs_shared_infodir/nfsdcld}
database=$(nfsconf --get nfsdcld storagedir 2>/dev/null) || database=/var/lib/nfs/nfsdcld
owner=
read -r _ owner 2>/dev/null <"$NFS_SERVER_RECORD"

set_statd_port() {
  local file=/run/systemd/system/rpc-statd.service.d/quorate.conf text
  [[ $OCF_RESKEY_statdport =~ ^[0-9]+$ ]] || fail_with "$OCF_ERR_CONFIGURED" "statdport '$OCF_RESKEY_statdport' is not a port number"
  text=$'[Service]\nExecStart=\n'"ExecStart=rpc.statd --port $OCF_RESKEY_statdport"
  [[ ! -e $file || $(<"$file") != "$text" ]] || return 0
  mkdir -p "${file%/*}" && echo "$text" >"$file" && systemctl daemon-reload && systemctl try-restart rpc-statd.service
}

# The start of the unit resets the export table to /etc/exports. At its first run, sm-notify may end lockd's grace period.
start_units() {
  local exports
  exports=$(cat "$ETAB" 2>/dev/null)
  must "cannot start the NFS server" systemctl start nfs-server.service nfs-mountd.service
  systemctl start rpc-statd-notify.service
  [[ -n $exports && $exports != "$(<"$ETAB")" ]] || return 0
  awk '{ split($2, client, "(") } !seen[$1, client[1]]++' - "$ETAB" <<<"$exports" >"$ETAB.quorate" && mv "$ETAB.quorate" "$ETAB"
  exportfs -f
}

stop_server() {
  ! has_nfsd_threads || must "cannot stop the nfsd threads" rpc.nfsd 0
  # At shutdown, a normal stop would wait for quorate-node, which is ordered after the NFS server.
  must "cannot stop nfsdcld" systemctl stop --job-mode=ignore-dependencies nfsdcld.service
}

start_server() {
  # Resets the limit of five starts in ten seconds.
  systemctl reset-failed nfsdcld.service 2>/dev/null
  systemctl start nfsdcld.service && start_nfsd
}

uses_shared_database() { [[ -z $shared || $shared -ef $database ]]; }

# The server still serves its clients, and a restart would cost them the same locks as a failover.
report_unrecorded_clients() {
  local problem="the kernel does not use nfsdcld, so NFSv4 clients lose their locks when the service moves or restarts"
  [[ -z $shared ]] || kernel_uses_nfsdcld || fail_with "$OCF_DEGRADED" "$problem; restart it when they can do without them"
}

agent_start() {
  [[ ${owner:-$OCF_RESOURCE_INSTANCE} == "$OCF_RESOURCE_INSTANCE" ]] ||
    fail "this node's NFS server belongs to $owner; a node can run only one nfsserver resource"
  [[ -z $OCF_RESKEY_statdport ]] || set_statd_port || fail "cannot set the port of rpc.statd"
  start_units
  if [[ -z $owner ]] || ! has_nfsd_threads || ! uses_shared_database; then
    echo "${OCF_RESKEY_nfs_server_scope:-quorate} $OCF_RESOURCE_INSTANCE" >"$NFS_SERVER_RECORD" || fail "cannot write $NFS_SERVER_RECORD"
    stop_server
    if ! uses_shared_database; then
      must "cannot create the NFS state directory" mkdir -p -- "$shared" "$database"
      must "cannot mount the NFS state directory" mount --bind -- "$shared" "$database"
    fi
    must "cannot start the NFS server" start_server
  fi
  require_serving
  report_unrecorded_clients
}

agent_stop() {
  [[ $owner == "$OCF_RESOURCE_INSTANCE" ]] || return 0
  stop_server
  ! grep -qF " $database " /proc/self/mountinfo || must "cannot unmount the NFS state directory" umount -- "$database"
  must "cannot release the NFS server" rm -f -- "$NFS_SERVER_RECORD"
  [[ ! -s $ETAB ]] || start_server || log "cannot restart the NFS server for the node's other exports; see the system log"
}

agent_monitor() {
  local daemon
  [[ $owner == "$OCF_RESOURCE_INSTANCE" ]] || return "$OCF_NOT_RUNNING"
  require_serving
  uses_shared_database || fail "$shared is not mounted on $database, so clients cannot reclaim their locks after a failover"
  for daemon in nfsdcld rpc-statd; do
    # An NFSv4-only server has rpc.statd masked or not started.
    [[ $daemon == nfsdcld || $(<"$NFSD/versions") == *+3* ]] || continue
    wait_until 2 systemctl --quiet is-active "$daemon.service" || fail "$daemon.service is not running, so NFS locks do not work"
  done
  report_unrecorded_clients
}
