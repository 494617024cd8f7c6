# shellcheck shell=bash
# Containers with systemd as PID 1 on an internal network, and assertions on commands that run in them.

readonly IMAGE=quorate-test-machine SUBNET=${QUORATE_INSTALL_SUBNET:-10.213.7} DOMAIN=cluster.test AWAIT_SECONDS_MAX=150
readonly -A ADDRESS=([alpha]=$SUBNET.11 [beta]=$SUBNET.12 [gamma]=$SUBNET.13)

fail() {
  echo "FAILED: $*"
  exit 1
}

on() { docker exec "$PROJECT-$1" bash -e -o pipefail -c "$2"; } # MACHINE COMMAND

# Runs a command as an operator would, and adds it to the transcript. Sets OUTPUT.
try() { # MACHINE COMMAND
  echo "[$SECONDS s] root@$1# $2"
  { OUTPUT=$(on "$@" 2>&1 | tee >(cat >&3)); } 3>&1
}

run() { try "$@" || fail "the command failed"; }

refused() { # MACHINE COMMAND TEXT
  if try "$1" "$2"; then fail "the command succeeded"; fi
  [[ $OUTPUT == *"$3"* ]] || fail "expected the message '$3'"
}

check() { # MACHINE DESCRIPTION COMMAND
  local output
  output=$(on "$1" "$3" 2>&1) || fail "$1: $2: $output"
  echo "ok: $1: $2"
}

await() { # MACHINE DESCRIPTION COMMAND
  local began=$SECONDS output
  until output=$(on "$1" "$3" 2>&1); do
    ((SECONDS - began < AWAIT_SECONDS_MAX)) || fail "$1: $2: timed out: $output"
    sleep 1
  done
  echo "ok: $1: $2 (after $((SECONDS - began)) s)"
}

create_machines() {
  local name other hosts label=(--label "com.docker.compose.project=$PROJECT")
  remove_project "$PROJECT" || true
  docker network create "${label[@]}" --internal --subnet "$SUBNET.0/24" "$PROJECT" >/dev/null
  docker volume create "${label[@]}" "$PROJECT" >/dev/null
  for name in "${!ADDRESS[@]}"; do
    # As Debian's installer writes /etc/hosts.
    hosts=(--add-host "$name.$DOMAIN $name:127.0.1.1")
    for other in "${!ADDRESS[@]}"; do [[ $other == "$name" ]] || hosts+=(--add-host "$other.$DOMAIN $other:${ADDRESS[$other]}"); done
    docker run --detach "${label[@]}" --name "$PROJECT-$name" --hostname "$name" --network "$PROJECT" --ip "${ADDRESS[$name]}" \
      "${hosts[@]}" --cap-add={SYS_ADMIN,SYS_NICE,SYS_PTRACE,NET_ADMIN,IPC_LOCK} --security-opt={seccomp,apparmor}=unconfined \
      --cgroupns=private --tmpfs /run --tmpfs /run/lock --volume "$PROJECT:/srv/witness" --volume "$PACKAGES:/packages:ro" \
      --volume "$ROOT/examples/agents/quorate:/usr/lib/ocf/resource.d/quorate:ro" "$IMAGE" >/dev/null
  done
  for name in "${!ADDRESS[@]}"; do
    await "$name" 'systemd has booted' 'systemctl is-active multi-user.target'
    on "$name" "grep -vwF ${ADDRESS[$name]} /etc/hosts >/root/hosts; cat /root/hosts >/etc/hosts" # the line that Docker adds
  done
}
