# shellcheck shell=bash disable=SC2154 # OCF_* variables come from the guard
# Shared by the agents container and compose. The guard runs them only while the engine responds, and verifies their stops.
# An agent sets "filters", of which a container must match one, defines may_finish, and also sources restarts.sh.

readonly engine=${OCF_RESKEY_engine:-docker}
[[ $engine == @(docker|podman) ]] || fail_with "$OCF_ERR_CONFIGURED" "engine must be docker or podman, not '$engine'"
require_program "$engine" "${engine/docker/docker.io}"
export HOME=~root # has the credentials of registries

readonly ROW='{{.Name}}|{{.State.Status}}|{{.State.ExitCode}}|{{with .State.Health}}{{.Status}}{{end}}|{{.HostConfig.RestartPolicy.Name}}'\
'|{{index .Config.Labels "com.docker.compose.oneoff"}}|{{index .Config.Labels "com.docker.compose.service"}}'\
'|{{len .HostConfig.PortBindings}}|{{index .Config.Labels "quorate.restart"}}|{{.HostConfig.RestartPolicy.MaximumRetryCount}}'\
'|{{json .State.StartedAt}}|{{json .State.FinishedAt}}'

# Sets "ids".
find_containers() {
  local filter found=''
  for filter in "${filters[@]}"; do
    found+=$'\n'$("$engine" ps --all --quiet --filter "$filter") || fail "$engine cannot list its containers"
  done
  mapfile -t ids < <(sort -u <<<"$found" | grep .)
}

# for_each FUNCTION: calls it for each container, with the fields of ROW in variables. Those of "compose run" are left out.
for_each() {
  # shellcheck disable=SC2034 # used by the functions
  local rows name state code health policy is_one_off service ports former_policy retries started finished
  find_containers
  ((${#ids[@]})) || return 0
  rows=$("$engine" container inspect --format "$ROW" "${ids[@]}") || [[ -n $rows ]] || fail "$engine cannot inspect its containers"
  # shellcheck disable=SC2034
  while IFS='|' read -r -u 3 name state code health policy is_one_off service ports former_policy retries started finished; do
    name=${name#/}
    [[ $is_one_off == True ]] || "$1"
  done 3<<<"$rows"
}

# Counts "running", and sets "problem" with its "culprit", "pending" and "warning".
judge() {
  note_policy
  # Podman runs health checks from systemd timers, which can be missing or far apart.
  if [[ $engine:$state == podman:running && -n $health ]] && [[ $health == starting || ! -d /run/systemd/system ]]; then
    ! podman healthcheck run "$name" &>/dev/null || health=healthy
  fi
  [[ $state != @(running|paused|restarting) ]] || running=$((running + 1))
  [[ $engine != podman || $policy == @(''|no|never) ]] || warning="container $name has a restart policy; restart the service to remove it"
  case $state:$health in
    running:unhealthy) problem="container $name is unhealthy" culprit=$name ;;
    running:starting) pending="container $name is not healthy yet" ;;
    running:*) ;;
    exited:* | stopped:*) { ((code == 0)) && may_finish; } || problem="container $name has exited with $code" culprit=$name ;;
    *) problem="container $name is $state" culprit=$name ;;
  esac
}

survey() { # [FUNCTION]
  running=0 problem='' culprit='' pending='' warning=''
  for_each "${1:-judge}"
}

# Ends the agent with the problem, after the last output of its container.
fail_with_output() { # CODE
  [[ -z $culprit ]] || "$engine" logs --tail 15 "$culprit" 2>&1
  fail_with "$1" "${problem:-no container runs}"
}

report_status() {
  ((running)) || fail_with_output "$OCF_NOT_RUNNING"
  [[ -z $problem ]] || fail_with_output "$OCF_ERR_GENERIC"
  [[ -z $pending$warning ]] || fail_with "$OCF_DEGRADED" "${pending:-$warning}"
}

# Waits until all health checks have passed. The guard keeps a tenth of the timeout.
await_health() { # [FUNCTION]
  local deadline=$((SECONDS + $(seconds_left) * 8 / 10))
  while survey "$@" && [[ -z $problem && -n $pending ]]; do
    ((SECONDS < deadline)) || fail "$pending; correct its health check, or raise the timeout of the start"
    sleep 0.5
  done
  [[ $running != 0 && -z $problem ]] || fail_with_output "$OCF_ERR_GENERIC"
}

stop_containers() {
  rm -rf "$restart_directory"
  find_containers
  ((${#ids[@]} == 0)) || must "cannot stop the containers" "$engine" stop "${ids[@]}"
}

require_image() { # IMAGE
  "$engine" image inspect --format . -- "$1" &>/dev/null ||
    fail_with "$OCF_ERR_CONFIGURED" "the image $1 is missing, so a start depends on its registry; run: $engine pull $1"
}

# The guard removes a policy only when it runs the agent, and under Podman before 5.1 not at all.
refuse_restart_policy() {
  [[ $policy != always || $state == running ]] ||
    fail_with "$OCF_ERR_INSTALLED" "the stopped container $name would start a second copy with its engine; run: $engine rm $name"
}

# A volume moves with the service if it has another driver, or if the local driver mounts a device or a directory.
refuse_local_volume() { # NAME [DESCRIPTION]
  local kind
  # shellcheck disable=SC2016 # variables of the template
  kind=$("$engine" volume inspect --format '{{.Driver}}{{range $key, $_ := .Options}} {{$key}}{{end}}' -- "$1" 2>/dev/null) || kind=local
  [[ ${kind%% *} != local || $kind == *' device'* ]] || fail_for_volume "${2:-the volume $1}"
}

fail_for_volume() { # DESCRIPTION
  echo local-data:
  fail_with "$OCF_ERR_CONFIGURED" "the data of $1 stays on its node; mount a directory of the service's file system, or a tmpfs"
}

# Also finds the anonymous volumes, and those that the image declares.
refuse_local_mounts() {
  local volume path format='{{range .Mounts}}{{if eq .Type "volume"}}{{println .Name .Destination}}{{end}}{{end}}'
  [[ $state == running ]] || return 0
  while read -r volume path; do
    [[ -z $volume ]] || refuse_local_volume "$volume" "the volume at $path in container $name"
  done < <("$engine" container inspect --format "$format" "$name")
}
