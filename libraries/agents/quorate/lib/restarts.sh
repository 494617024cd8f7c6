# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with containers.sh
# Applies the restart policies of containers. The engine must not have them, because it would start the containers at boot.
# The functions run under for_each.

readonly restart_directory=$HA_RSCTMP/$OCF_RESOURCE_INSTANCE.restarts
readonly QUICK_SECONDS=10 QUICK_EXITS_MAX=5 # Docker also takes a run of 10 s for a successful start

# After a failed check, the executor calls "start" with this variable. The guard permits that only under a lease.
is_recovery() { [[ $OCF_RESKEY_CRM_meta_recover == true ]]; }

remember() { mkdir -p "$restart_directory" && echo "$2" >"$restart_directory/$name.$1"; }

recall() { cat "$restart_directory/$name.$1" 2>/dev/null; }

# The guard removes the policy of an adopted container after this action.
note_policy() { [[ $policy == @(''|no|never) ]] || remember policy "$policy:$retries"; }

epoch_of() { date --date="${1//\"/}" +%s; }

# No policy restarts a container that an operator has stopped, for example while its service is frozen.
was_stopped() {
  local end=(--until "$(date +%s.%N)")
  [[ $(recall stopped) != "$finished" ]] || return 0
  [[ $engine != podman ]] || end=(--stream=false)
  [[ -n $("$engine" events --since "${started//\"/}" "${end[@]}" --filter "container=$name" --filter event=stop 2>/dev/null) ]] &&
    remember stopped "$finished"
}

# Succeeds if the container's policy starts it again. Sets "total" and "quick" to its counts, including this exit.
wants_restart() { # [POLICY_BY_DEFAULT]
  local kind limit
  [[ $state == @(exited|stopped) ]] || return 1
  IFS=: read -r kind limit < <(recall policy || echo "${former_policy#<no value>}")
  read -r total quick < <(recall counts || echo 0 0)
  total=$((total + 1)) quick=$(($(epoch_of "$finished") - $(epoch_of "$started") < QUICK_SECONDS ? quick + 1 : 0))
  [[ ${kind:-$1} == @(always|unless-stopped|any) || ($kind == on-failure && $code != 0) ]] || return 1
  [[ ! $limit =~ ^[1-9][0-9]*$ ]] || ((total <= limit)) || return 1
  ((quick <= QUICK_EXITS_MAX)) && ! was_stopped
}

start_again() {
  remember counts "$total $quick"
  must "cannot restart container $name" "$engine" start "$name"
  echo "restarted container $name, which had exited with $code"
}

# Applies the policy during a start, under await_health.
restart_or_judge() { # [POLICY_BY_DEFAULT]
  local total quick
  if wants_restart "$1"; then
    pending="container $name keeps exiting"
    sleep "$quick"
    start_again
    sleep 1
  else
    judge
  fi
}

recover_container() {
  local total quick
  if wants_restart; then
    start_again
    running=$((running + 1))
  else
    judge
  fi
}

# Leaves the other containers running. A failure makes the cluster apply the recovery policy of the service.
recover_containers() {
  survey recover_container
  [[ $running != 0 && -z $problem ]] || fail_with "$OCF_ERR_GENERIC" "${problem:-no container runs}, and no restart policy applies any more"
}
