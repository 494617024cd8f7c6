# shellcheck shell=bash
# Starts, checks and stops the daemons of one resource. An agent defines start_daemon, which calls launch and track.
#
# Only a start reads the daemon's configuration or needs its software. Checks and stops compare the processes recorded by the start
# with /proc, so they also work where the service's file systems are not mounted or the software is not installed.
#
# An agent may redefine untracked_processes, is_ready, check_health, request_shutdown and has_shut_down.

# shellcheck source-path=SCRIPTDIR
source "${BASH_SOURCE[0]%/*}/agent.sh"
shopt -s nullglob

# Seconds of an action's timeout that are kept for SIGKILL and for reporting.
readonly RESERVE_SECONDS=5
# After a lease loss the node reboots unless time remains to remove the service's addresses and mounts.
readonly URGENT_SECONDS=2

# Daemons drop their privileges and cannot enter HA_RSCTMP. Its checksum separates nodes that share a machine, as in a lab.
read -r node_key _ < <(cksum <<<"${HA_RSCTMP:-}")
instance=${OCF_RESOURCE_INSTANCE:?}
# The path of a Unix socket in run_dir must fit into 107 bytes.
((${#instance} <= 40)) || instance=${instance:0:27}-$(sha256sum <<<"$instance" | cut -c1-12)
instance+=.$node_key
if ((EUID == 0)); then
  state_dir=/run/quorate-daemons/$instance
  log_file=/var/log/quorate-daemons/$instance.log
else
  state_dir=${HA_RSCTMP:?}/quorate-daemons/$instance
  log_file=$state_dir.log
fi
records=$state_dir/processes # one line per process: pid, start time, session, cgroup, name
run_dir=$state_dir/run       # writable by the daemon
pid_file=$run_dir/pid

# inspect PID: sets process_started and process_session. Fails if the process has ended.
inspect() {
  local stat fields
  [[ $1 =~ ^[1-9][0-9]*$ ]] && { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
  read -ra fields <<<"${stat##*) }"
  process_session=${fields[3]} process_started=${fields[19]}
  # A zombie with threads left still has its files open.
  [[ ${fields[0]} != [ZX] || ${fields[17]} -gt 1 ]]
}

cgroup_of() { cksum "/proc/$1/cgroup" 2>/dev/null | cut -d' ' -f1; }

pid_in() { head -n 1 -- "$1" 2>/dev/null | tr -d ' '; }

pid_file_is_live() { inspect "$(pid_in "$1")"; }

# track NAME PID: records a process that must run for the resource to be healthy.
track() {
  inspect "$2" || process_started=0 process_session=$2 # it has exited already, but may have left children
  echo "$2 $process_started $process_session $(cgroup_of $$) $1" >>"$records" || fail "cannot write $records; check for free space"
}

read_records() { [[ ! -e $records ]] || cat -- "$records"; }

# processes_matching NAME_PATTERN TEXT...: processes with one of the texts among their arguments, except those of other instances.
processes_matching() {
  local pid arguments text
  for pid in $(pgrep -x -- "$1" 2>/dev/null); do
    arguments=" $(tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline")"
    [[ $arguments != */quorate-daemons/* || $arguments == *"$state_dir"/* ]] || continue
    ! is_in_container "$pid" || continue
    for text in "${@:2}"; do
      [[ $arguments != *" $text "* ]] || echo "$pid"
    done
  done
}

# Prints the daemon's processes if something else started it, such as an operator or the ocf:heartbeat agent of an earlier release.
untracked_processes() { :; }

recorded_processes() {
  local pid started
  while read -r pid started _; do
    if inspect "$pid" && [[ $process_started == "$started" ]]; then echo "$pid"; fi
  done < <(read_records)
}

# Includes workers that have outlived their parent. The cgroup guards against a reused session id.
session_processes() {
  local pid started session cgroup member
  while read -r pid started session cgroup _; do
    if inspect "$pid" && [[ $process_started != "$started" ]]; then continue; fi
    for member in $(pgrep -s "$session"); do
      if inspect "$member" && { inspect "$pid" || [[ $(cgroup_of "$member") == "$cgroup" ]]; }; then echo "$member"; fi
    done
  done < <(read_records)
}

# A server that was restarted by hand, as with pg_ctl restart, has replaced all recorded processes.
adopted_processes() { [[ -n $(recorded_processes) || -n $(session_processes) ]] || untracked_processes; }

main_processes() { recorded_processes; adopted_processes; }

all_processes() { main_processes; session_processes; }

is_stopped() { [[ -z $(all_processes) ]]; }

# send SIGNAL: signals the processes listed on standard input.
send() {
  local pid
  sort -un | while read -r pid; do kill -s "$1" "$pid" 2>/dev/null; done
  return 0
}

request_shutdown() { main_processes | send TERM; }

kill_all() {
  all_processes | send KILL
  is_stopped
}

# wait_limit [SECONDS]: prints the given wait, capped by the action's timeout. None or 0 means as long as the timeout allows.
wait_limit() {
  local left
  left=$(seconds_left)
  left=$((left > 2 * RESERVE_SECONDS ? left - RESERVE_SECONDS : left / 2))
  # SECONDS counts whole seconds: one more ensures that the wait is never shorter than configured.
  if [[ ${1:-} =~ ^0*([1-9][0-9]{0,8})$ ]] && ((BASH_REMATCH[1] < left)); then left=$((BASH_REMATCH[1] + 1)); fi
  ! is_urgent || left=$((SECONDS < URGENT_SECONDS ? URGENT_SECONDS - SECONDS : 0))
  echo "$left"
}

# split_options TEXT: sets the array options. Quotes group words; nothing is expanded or executed.
split_options() {
  xargs true <<<"$1" 2>/dev/null || fail_with "$OCF_ERR_CONFIGURED" "the options have an unmatched quote; correct the configuration"
  mapfile -d '' options < <(xargs -r printf '%s\0' <<<"$1")
}

# option_value FLAG: prints the last value in options of a flag such as -u or --user.
option_value() {
  local word previous='' value='' prefix=$1
  [[ $1 != --* ]] || prefix+='='
  for word in "${options[@]}"; do
    if [[ $previous == "$1" ]]; then value=$word; elif [[ $word == "$prefix"?* ]]; then value=${word#"$prefix"}; fi
    previous=$word
  done
  printf '%s\n' "$value"
}

# default_path PATH DEFAULT ALTERNATIVE...: prints PATH, or the first existing alternative if PATH is the default and does not exist.
default_path() {
  local path
  if [[ $1 == "$2" ]]; then
    for path in "${@:2}"; do
      [[ ! -e $path ]] || { printf '%s\n' "$path" && return; }
    done
  fi
  printf '%s\n' "$1"
}

require_file() {
  [[ -r $1 ]] || fail_with "$OCF_ERR_INSTALLED" "cannot read $1 on this node; check the path and that its file system is mounted first"
}

# find_program PACKAGE CANDIDATE...: sets program to the first candidate that is installed.
find_program() {
  local candidate
  for candidate in "${@:2}"; do
    # shellcheck disable=SC2034 # used by the agents
    program=$(command -v -- "$candidate") && return
  done
  require_program "$2" "$1"
}

# use_account USER: gives run_dir to the user, and sets the array as_user to the command prefix that runs a program as that user.
# shellcheck disable=SC2034 # used by the agents
use_account() {
  local name group home
  as_user=()
  ((EUID == 0)) || return 0
  IFS=: read -r name _ _ group _ home _ < <(getent passwd -- "$1") ||
    fail_with "$OCF_ERR_INSTALLED" "the user $1 does not exist on this node; create it or install the server's package"
  chown -h -- "$name" "$run_dir" || fail "cannot give $run_dir to the user $name"
  as_user=(setpriv --reuid "$name" --regid "$group" --init-groups env "HOME=$home" "USER=$name" "LOGNAME=$name")
}

# Sets the array addresses to the service's addresses. It is empty if the daemon must keep its own listen settings.
read_addresses() {
  local address family
  read -ra addresses <<<"${OCF_RESKEY_service_addresses:-}"
  is_true "${OCF_RESKEY_service_addresses_pending:-}" || return 0
  for address in "${addresses[@]}"; do
    if [[ $address == *:* ]]; then family=ipv6; else family=ipv4; fi
    if ! grep -qsx 1 "/proc/sys/net/$family/ip_nonlocal_bind"; then
      log "$address is added after this resource starts; using the listen settings of the configuration file"
      addresses=()
      return
    fi
  done
}

bracketed() { if [[ $1 == *:* ]]; then echo "[$1]"; else echo "$1"; fi; }

is_unbound() { ! grep -qF -- "${1#/var}" /proc/net/unix; }

# claim_path PATH: succeeds if this instance may use a shared socket or pid file. Of simultaneous starts, only one may.
claim_path() {
  exec 9>"${state_dir%/*}/${1//\//_}.lock"
  flock -n 9 && is_unbound "$1"
}

# launch COMMAND...: runs the command in the background, in a new session, and sets launched to its pid.
launch() {
  # The subshell keeps SIGINT and SIGQUIT enabled, which bash ignores in a simple background command.
  (exec setsid -- "$@") </dev/null >>"$log_file" 2>&1 9>&- &
  launched=$!
  wait_until "$(wait_limit)" is_detached || fail "$1 did not start in time; check the load of this node"
}

is_detached() { ! inspect "$launched" || [[ $process_session == "$launched" ]]; }

fail_start() { fail "$1; see the server's log and $log_file: $(tail -n 3 -- "$log_file" | tr '\n' ' ' | tail -c 500)"; }

# await NAME SECONDS COMMAND...: waits until the command succeeds. Fails the start if the time is up or the launched process exits.
await() {
  local limit
  limit=$(wait_limit "$2")
  wait_until "$limit" is_ready "$1" "${@:3}" || fail_start "$1 was not ready after $limit s"
}

is_ready() {
  inspect "$launched" || fail_start "$1 exited during startup"
  "${@:2}"
}

# launch_forking NAME COMMAND...: starts and tracks a daemon that detaches and writes pid_file.
launch_forking() {
  local pid
  setsid --wait -- "${@:2}" </dev/null >>"$log_file" 2>&1 9>&- || fail_start "$1 failed to start"
  wait_until "$(wait_limit)" pid_file_is_live "$pid_file" || fail_start "$1 exited or did not write $pid_file"
  pid=$(pid_in "$pid_file")
  inspect "$pid" || fail_start "$1 exited during startup"
  track "$1" "$pid"
}

# Whether the launched process accepts connections.
is_listening() {
  # Without CAP_SYS_PTRACE, as in a container, the sockets of another user's process are hidden.
  [[ -e /proc/$launched/fd/0 ]] || { sleep 2 && inspect "$launched"; return; }
  ss -Hlnptx | grep -q "LISTEN.*pid=$launched,"
}

# The lists of processes are built in subshells, where a failure looks like an empty list.
require_evidence() {
  require_process_list pgrep ^
  must "cannot read $records" read_records
}

agent_monitor() {
  if is_stopped; then
    require_evidence
    return "$OCF_NOT_RUNNING"
  fi
  check_health
}

check_health() {
  local pid started name
  [[ -z $(adopted_processes) ]] || return 0
  while read -r pid started _ _ name; do
    if ! inspect "$pid" || [[ $process_started != "$started" ]]; then
      fail "$name (pid $pid) has exited and left other processes running; see the server's log"
    fi
  done < <(read_records)
}

agent_stop() {
  local limit deadline
  require_program pgrep procps
  limit=$(wait_limit "${OCF_RESKEY_shutdown_wait:-}")
  deadline=$((SECONDS + limit))
  if [[ -n $(main_processes) ]]; then request_shutdown; else all_processes | send TERM; fi
  if ! wait_until $((deadline - SECONDS)) has_shut_down; then
    is_urgent || log "the server did not shut down within $limit s; killing it. Raise shutdown_wait if it needs longer"
  fi
  if is_urgent && ! is_stopped; then
    log "the node has lost its lease and cannot wait for the server; killing it"
    kill_all
  fi
  wait_until 1 is_stopped || wait_until $((RESERVE_SECONDS - 2)) kill_all ||
    fail "processes $(all_processes | sort -un | xargs) survived SIGKILL; check for blocked I/O"
  require_evidence
  rm -rf -- "$state_dir"
}

has_shut_down() { [[ -z $(main_processes) ]]; }

agent_start() {
  (agent_monitor) 2>/dev/null && return
  require_program ss iproute2
  agent_stop
  umask 022
  cd / || return
  mkdir -p -- "$run_dir" || fail "cannot create $run_dir; check that its file system is writable"
  # A full log disk must not prevent the start.
  (umask 077 && mkdir -p -- "${log_file%/*}" && install -b -S .1 -m 600 /dev/null "$log_file") || log_file=/dev/null
  read_addresses
  start_daemon
}
