# shellcheck shell=bash
# Wraps the ocf:heartbeat agent of a commercial server. The wrapper sets $wrapped and defines server_runs.
#
# Those agents report "not running" or "not installed" when the server's files are unavailable, whether the server runs or not.
# The process list decides in that case.

# shellcheck source-path=SCRIPTDIR
source "${BASH_SOURCE[0]%/*}/agent.sh"

run_wrapped() (
  require_program "${OCF_ROOT:?}/resource.d/heartbeat/${wrapped:?}" resource-agents
  exec "$OCF_ROOT/resource.d/heartbeat/$wrapped" "$1"
)

# run_verified ACTION RESULT_IF_STOPPED
run_verified() {
  local status=0
  run_wrapped "$1" || status=$?
  ((status == OCF_NOT_RUNNING || status == OCF_ERR_INSTALLED)) || return "$status"
  require_process_list pgrep ^
  ! server_runs || fail "the server's processes run, but ocf:heartbeat:$wrapped cannot reach it; check its file systems and its log"
  return "$2"
}

agent_start() { run_wrapped start; }

agent_monitor() { run_verified monitor "$OCF_NOT_RUNNING"; }

agent_stop() { run_verified stop "$OCF_SUCCESS"; }

agent_check_installed() { require_program "${OCF_ROOT:?}/resource.d/heartbeat/${wrapped:?}" resource-agents; }
