# shellcheck shell=bash
# The state of the kernel's NFS server. Its systemd unit remains active after the server threads are gone.

readonly NFSD=/proc/fs/nfsd
# shellcheck disable=SC2034 # used by the agents
readonly NFS_INIT=${BASH_SOURCE[0]%/*}/nfs-init

has_nfsd_threads() { [[ -r $NFSD/threads && $(<"$NFSD/threads") != 0 ]]; }

# The kernel asks one of these daemons whether a client may use an export.
has_mountd() { grep -qsxE 'rpc\.mountd|nfsv4\.exportd' /proc/[0-9]*/comm; }

is_nfs_serving() { has_nfsd_threads && has_mountd; }
