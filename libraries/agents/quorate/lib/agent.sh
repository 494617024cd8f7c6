# shellcheck shell=bash
# Shared by Quorate's own OCF agents. An agent defines agent_start, agent_stop and agent_monitor, and ends with: dispatch "$@"
# It may define agent_check_installed, with which `quorate doctor` checks for the programs that a start needs.
#
# A monitor returns OCF_NOT_RUNNING only after it has seen that the resource is stopped. If it cannot check, it fails:
# "not running" permits a start on another node.

# shellcheck disable=SC2034 # used by the agents
readonly OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_ARGS=2 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_PERM=4 OCF_ERR_INSTALLED=5 \
  OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7 OCF_DEGRADED=190

log() { printf '%s\n' "$*" >&2; }

# fail_with CODE MESSAGE: ends the agent. The message is reported as the reason of the failure.
fail_with() {
  log "ocf-exit-reason:${*:2}"
  exit "$1"
}

fail() { fail_with "$OCF_ERR_GENERIC" "$@"; }

is_true() { [[ ${1,,} =~ ^([1-9][0-9]*|y|yes|on|true)$ ]]; }

is_false() { [[ ${1,,} =~ ^(0|n|no|off|false)$ ]]; }

# require_program PROGRAM PACKAGE
require_program() {
  command -v -- "$1" >/dev/null || fail_with "$OCF_ERR_INSTALLED" "$1 is not installed on this node; install the package $2"
}

# require_parameters NAME...
require_parameters() {
  local parameter variable
  for parameter; do
    variable=OCF_RESKEY_$parameter
    [[ -n ${!variable:-} ]] || fail_with "$OCF_ERR_CONFIGURED" "the attribute $parameter is required; set it in the configuration"
  done
}

# Prints the whole seconds that remain of this action's timeout.
seconds_left() { echo $((${OCF_RESKEY_CRM_meta_timeout:-20000} / 1000 - SECONDS)); }

# within_timeout SECONDS: prints the number, reduced so that the action can still report its result in time.
within_timeout() {
  local available=$(($(seconds_left) - 2))
  echo $((available < 0 ? 0 : available < $1 ? available : $1))
}

# True in a stop after the node has lost its lease, when only seconds remain.
is_urgent() { [[ -n ${OCF_QUORATE_URGENT:-} ]]; }

# is_in_container PID: a container may run the same command line as a resource.
is_in_container() { [[ -e /proc/$1/ns/pid && ! /proc/$1/ns/pid -ef /proc/$$/ns/pid ]]; }

# require_process_list COMMAND...: an empty search proves nothing unless the same tool can list this agent's own process.
require_process_list() {
  [[ " $("$@") " == *[[:space:]]$$[[:space:]]* ]] || fail "cannot list processes with $1; install or repair the package procps"
}

# owner_ids USER: prints the user ids, separated by commas, under which the user's processes may run. ps and pgrep reject a name that
# does not resolve, as during an LDAP outage. Any process whose owner has no name may then belong to the user.
owner_ids() {
  id -u -- "$1" 2>/dev/null || ps -e -o user:256= | awk '/^[0-9]+ *$/ && !seen[$1]++ { print $1 }' | paste -sd,
}

# must MESSAGE COMMAND...: runs the command; if it fails, ends the agent with the message and the command's output.
must() {
  local must_output
  must_output=$("${@:2}" 2>&1) || fail "$1: ${must_output//$'\n'/ }"
}

# wait_until SECONDS COMMAND...: runs the command, at least once, until it succeeds. Returns 1 when the time is up.
wait_until() {
  local wait_deadline=$((SECONDS + $1))
  until "${@:2}"; do
    ((SECONDS < wait_deadline)) || return 1
    sleep 0.2
  done
}

# Runs the function agent_ACTION and returns its result. Rule files describe these agents, so there is no meta-data action.
dispatch() {
  local dispatched=${1:-}
  [[ $dispatched != status ]] || dispatched=monitor
  declare -F "agent_${dispatched//-/_}" >/dev/null || fail_with "$OCF_ERR_UNIMPLEMENTED" "${0##*/} has no action '$dispatched'"
  "agent_${dispatched//-/_}"
}
