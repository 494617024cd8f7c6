# shellcheck shell=bash
# Shared by the agents samba and smb.

# shellcheck source-path=SCRIPTDIR
source "${BASH_SOURCE[0]%/*}/daemon.sh"

config=$state_dir/smb.conf

# Prints the settings that give an instance its NetBIOS name and its addresses.
identity_settings() {
  local name=${OCF_RESKEY_name:?}
  echo "netbios name = ${name//[[:space:]]/_}"
  ((${#addresses[@]} == 0)) || printf '%s\n' "interfaces = ${addresses[*]}" 'bind interfaces only = yes'
}

setting() { testparm -s "--parameter-name=$1" "$config" 2>/dev/null; }

has_pid_file() { compgen -G "$run_dir/$1*.pid" >/dev/null; }

# smbd starts these on demand, in a session of their own.
rpc_helpers() { pgrep -a 'dcerpcd|^rpcd_' | grep -F -- "=$config" | cut -d' ' -f1; }

has_shut_down() {
  [[ -z $(main_processes) ]] || return 1
  [[ -n $(rpc_helpers) ]] || return 0
  rpc_helpers | send TERM
  return 1
}

# start_samba FILE DEFAULTS OVERRIDES: runs smbd and nmbd with the file, between two sets of global settings.
start_samba() {
  require_program smbd samba
  require_file "$1"
  cat >"$config" <<END || fail "cannot write $config; check for free space"
[global]
lock directory = $run_dir
ncalrpc dir = $run_dir/ncalrpc
nmbd:socket dir = $run_dir/nmbd
$2
include = $1
[global]
pid directory = $run_dir
$3
END
  mkdir -p -- "$(setting 'lock directory')"
  split_options "${OCF_RESKEY_smbd_options:-}"
  launch smbd --foreground --no-process-group -s "$config" "${options[@]}"
  track smbd "$launched"
  await smbd '' is_listening
  ! is_true "$(setting 'disable netbios')" || return 0
  split_options "${OCF_RESKEY_nmbd_options:-}"
  launch nmbd --foreground --no-process-group -s "$config" "${options[@]}"
  track nmbd "$launched"
  await nmbd '' has_pid_file nmbd
}

agent_check_installed() { require_program smbd samba; }
