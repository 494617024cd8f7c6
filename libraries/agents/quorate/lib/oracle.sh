# shellcheck shell=bash
# Shared by the Oracle agents.
#
# ocf:heartbeat:oracle needs a monitoring account in the database and ocf:heartbeat:oralsnr a tnsnames.ora entry for the SID,
# which an installation set up for rgmanager lacks. Here the process list decides what runs, so no check needs ORACLE_HOME to say "stopped".

# shellcheck source-path=SCRIPTDIR
source "${BASH_SOURCE[0]%/*}/agent.sh"

require_parameters name user home
require_process_list ps -e -o pid=
sid=${OCF_RESKEY_name:?} user=${OCF_RESKEY_user:?} home=${OCF_RESKEY_home:?}
read -ra listeners <<<"${OCF_RESKEY_listeners:-}"

has_tool() { [[ -x $home/bin/$1 || -x $home/opmn/bin/$1 ]]; }

require_tool() {
  has_tool "$1" || fail_with "$OCF_ERR_INSTALLED" "$home/bin/$1 is missing; check home and that its file system is mounted first"
}

as_owner() {
  local switch=()
  ((EUID != 0)) || switch=(runuser -u "$user" --)
  "${switch[@]}" env -C / "ORACLE_HOME=$home" "ORACLE_SID=$sid" "TNS_ADMIN=${OCF_RESKEY_tns_admin:-$home/network/admin}" \
    "ORACLE_HOSTNAME=${OCF_RESKEY_vhost:-$HOSTNAME}" "LD_LIBRARY_PATH=$home/lib:$home/opmn/lib" \
    "PATH=$home/bin:$home/opmn/bin:$home/dcm/bin:$PATH" "$@"
}

# sql STATEMENT [SECONDS]: prints the result. ORA-32004 only warns of deprecated parameters.
sql() {
  local output status
  output=$(printf '%s\n' 'set heading off' "$1" exit | as_owner timeout -k 1 "${2:-0}" sqlplus -S '/ as sysdba' 2>&1)
  status=$?
  printf '%s\n' "${output//$'\n'/ }"
  [[ $status == 0 && ${output//ORA-32004/} != *ORA-[0-9]* ]]
}

must_run_sql() {
  local output
  output=$(sql "$1") || fail "'$1' failed for the instance $sid; see its alert log: $output"
}

# instance_processes [PATTERN]: the background processes of exactly this SID.
instance_processes() {
  local pid name
  ps -eww -o pid=,args= | while read -r pid name _; do
    [[ ! $name =~ ^(ora|xe|db)_${1:-[a-z0-9]+}_"$sid"$ ]] || is_in_container "$pid" || echo "$pid"
  done
}

listener_processes() {
  local pid program name
  ps -ww -U "$(owner_ids "$user")" -o pid=,args= 2>/dev/null | while read -r pid program name _; do
    [[ ${program##*/} != tnslsnr || ${name^^} != "${1^^}" ]] || is_in_container "$pid" || echo "$pid"
  done
}

none() { [[ -z $("$@") ]]; }

# kill_remaining COMMAND...: kills the processes that the command prints, unless they exit by themselves.
kill_remaining() {
  wait_until 5 none "$@" && return
  "$@" | xargs -r kill -KILL
  wait_until 3 none "$@" || fail "processes $("$@" | xargs) survived SIGKILL; check for blocked I/O"
}

# startup STATEMENT: starts the instance unless it runs.
startup() {
  local output
  require_tool sqlplus
  none instance_processes pmon || return 0
  output=$(sql "$1") && return
  [[ $output == *ORA-01081* ]] || fail "the instance $sid failed to start; see its alert log: $output"
  # A crashed instance has left its shared memory behind.
  sql 'shutdown abort' >&2
  must_run_sql "$1"
}

is_open() { [[ $(sql "select status from v\$instance;") == *OPEN* ]]; }

database_start() {
  none instance_processes pmon || is_open || fail "the instance $sid runs but its database is not open; see its alert log"
  startup startup
}

database_monitor() {
  none instance_processes pmon || return 0
  none instance_processes || fail "the instance $sid has lost its pmon process; see its alert log"
  return "$OCF_NOT_RUNNING"
}

database_stop() {
  none instance_processes && return
  if is_urgent || ! sql 'shutdown immediate' $(($(seconds_left) * 2 / 3 + 1)) >&2; then sql 'shutdown abort' 10 >&2; fi
  kill_remaining instance_processes
}

# lsnrctl alone would also reach the listener while it runs on another node.
listener_monitor() {
  ! none listener_processes "$1" || return "$OCF_NOT_RUNNING"
  as_owner lsnrctl status "$1" >/dev/null || fail "the listener $1 does not respond; check lsnrctl status $1"
}

listener_start() {
  require_tool lsnrctl
  (listener_monitor "$1") 2>/dev/null && return
  listener_stop "$1"
  as_owner lsnrctl start "$1" >&2 || fail "the listener $1 failed to start; see the listener log"
}

listener_stop() {
  none listener_processes "$1" && return
  as_owner timeout -k 1 15 lsnrctl stop "$1" >&2
  kill_remaining listener_processes "$1"
}

start_instance() {
  local listener
  database_start
  for listener in "${listeners[@]}"; do listener_start "$listener"; done
  [[ -z ${OCF_RESKEY_lockfile:-} ]] || as_owner touch -- "$OCF_RESKEY_lockfile" || log "cannot create $OCF_RESKEY_lockfile"
}

# A listener alone does not count as a running instance: it may serve another database on this node.
monitor_instance() {
  local listener
  database_monitor || return
  for listener in "${listeners[@]}"; do
    listener_monitor "$listener" || fail "the listener $listener of $sid is not running; see the listener log"
  done
}

stop_instance() {
  local listener
  database_stop
  for listener in "${listeners[@]}"; do listener_stop "$listener"; done
  [[ ! -e ${OCF_RESKEY_lockfile:-} ]] || as_owner rm -f -- "$OCF_RESKEY_lockfile"
  return 0
}

agent_check_installed() { has_tool lsnrctl || require_tool sqlplus; }
