# shellcheck shell=bash
# The replicated layout of ./lab up --ha: three machines, each with etcd, PostgreSQL under Patroni, a broker, a quorum replica, a scheduler
# and a node. Sourced by ./lab after lab-cluster.sh.

readonly MACHINES=(1 2 3)
readonly PATRONI_START_SECONDS_MAX=120

install_ha() {
  install_missing patroni=/usr/bin/patroni python3-etcd=/usr/lib/python3/dist-packages/etcd/__init__.py etcd-server=/usr/bin/etcd
}

choose_ha_ports() {
  local names=(QUORUM3 SCHEDULER3 {POSTGRES,PATRONI,ETCD,ETCDPEER}{1,2,3}) ports index
  mapfile -t ports < <(free_ports "${#names[@]}")
  ((${#ports[@]} == ${#names[@]})) || die "found no free ports"
  for index in "${!names[@]}"; do printf -v "PORT_${names[index]}" %s "${ports[index]}"; done
}

port_of() { # NAME
  local variable=PORT_${1^^}
  printf '%s\n' "${!variable}"
}

# HOST:PORT of one kind of server on all machines, separated by commas.
ha_addresses() { # KIND
  local machine
  for machine in "${MACHINES[@]}"; do echo "127.0.0.1:$(port_of "$1$machine")"; done | paste -sd,
}

etcd_start() { # NUMBER
  local client peer members machine settings
  mapfile -t settings < <(grep -v '^#' "$DIR/engines/etcd.env")
  client=http://127.0.0.1:$(port_of "etcd$1") peer=http://127.0.0.1:$(port_of "etcdpeer$1")
  members=$(for machine in "${MACHINES[@]}"; do echo "etcd$machine=http://127.0.0.1:$(port_of "etcdpeer$machine")"; done | paste -sd,)
  spawn "etcd$1" "$DIR/log/etcd$1.log" env "QUORATE_LAB_ID=$LAB_ID" "${settings[@]}" etcd --name "etcd$1" --data-dir "$DIR/etcd$1" \
    --listen-client-urls "$client" --advertise-client-urls "$client" --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
    --initial-cluster "$members" --initial-cluster-token "$LAB_ID"
}

etcd_has_cluster_version() { # NUMBER
  [[ $(http_get "$(port_of "etcd$1")" /version) == *'"etcdcluster":"'[0-9]* ]]
}

# A new etcd cluster answers before it has decided on its version. Patroni exits on that answer, and the lab does not restart it.
etcd_await() { # NUMBER
  wait_until "$PATRONI_START_SECONDS_MAX" "etcd$1" etcd_has_cluster_version "$1" ||
    die_with_log "$DIR/log/etcd$1.log" "etcd$1 reports no cluster version"
}

# Debian's Patroni supports Debian's PostgreSQL but not the newer one that QUORATE_ENGINES can select.
patroni_configuration() { # NUMBER
  local api server
  api=127.0.0.1:$(port_of "patroni$1") server=127.0.0.1:$(port_of "postgres$1")
  cat <<END
scope: lab
name: postgres$1
restapi: {listen: "$api", connect_address: "$api"}
etcd3: {hosts: "127.0.0.1:$(port_of "etcd$1")", use_proxies: true}
watchdog: {mode: "off"}
bootstrap:
  dcs: $(tr -d '\n' <"$DIR/engines/patroni.json")
  initdb: [{encoding: UTF8}, {locale: C}, data-checksums]
postgresql:
  listen: "$server"
  connect_address: "$server"
  data_dir: $POSTGRES_MOUNT/data
  bin_dir: $(debian_postgres_programs)
  pgpass: $POSTGRES_MOUNT/pgpass
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
  basebackup: {checkpoint: fast}
  parameters: {unix_socket_directories: ""}
  pg_hba: [host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
END
}

# Patroni detaches the server that it starts. A PID namespace keeps both in one process tree, so that kill and freeze reach both.
patroni_start() { # NUMBER
  local home=$DIR/postgres$1
  mkdir -p "$home"
  patroni_configuration "$1" >"$home/patroni.yaml"
  install "$ROOT/deploy/containers/patroni/quorate-patroni" "$home"
  chown postgres: "$home" "$home/patroni.yaml"
  rm -f "$home/data/postmaster.pid"
  # shellcheck disable=SC2016 # expanded by the inner shell
  spawn "postgres$1" "$DIR/log/postgres$1.log" env "QUORATE_LAB_ID=$LAB_ID" "HOME=$POSTGRES_MOUNT" \
    unshare --pid --fork --kill-child --ipc --mount --mount-proc -- /bin/sh -c '
      mount --bind "$1" "$2" && mount -t tmpfs shm /dev/shm && cd "$2" &&
        exec setpriv --reuid=postgres --regid=postgres --init-groups -- ./quorate-patroni patroni.yaml' patroni "$home" "$POSTGRES_MOUNT"
}

# Prints the database server that has a role; fails if none has it.
postgres_with_role() { # primary|synchronous
  local machine
  for machine in "${MACHINES[@]}"; do
    if http_get "$(port_of "patroni$machine")" "/$1" >/dev/null; then
      echo "postgres$machine"
      return 0
    fi
  done
  return 1
}

# Waits until the server runs and the cluster accepts writes, which in strict mode requires a synchronous standby.
patroni_await() { # NUMBER
  if ! wait_until "$PATRONI_START_SECONDS_MAX" "postgres$1" http_get "$(port_of "patroni$1")" /health ||
    ! wait_until "$PATRONI_START_SECONDS_MAX" "postgres$1" postgres_with_role synchronous; then
    die_with_log "$DIR/log/postgres$1.log" "postgres$1 is not part of a writable Patroni cluster after $PATRONI_START_SECONDS_MAX s"
  fi
}

ha_database_start() {
  local machine
  for machine in "${MACHINES[@]}"; do etcd_start "$machine"; done
  for machine in "${MACHINES[@]}"; do etcd_await "$machine"; done
  for machine in "${MACHINES[@]}"; do patroni_start "$machine"; done
  for machine in "${MACHINES[@]}"; do patroni_await "$machine"; done
}

machine_parts() { # NUMBER
  printf '%s\n' "init-${NODES[$1 - 1]}" "node-${NODES[$1 - 1]}" {quorum,scheduler,rabbitmq,postgres,etcd}"$1"
}

# All processes are stopped before the first is killed, so that none can react to the loss of another.
machine_kill() { # NUMBER
  local name pid pids=()
  for name in $(machine_parts "$1"); do
    if pid=$(pid_of "$name"); then mapfile -t -O "${#pids[@]}" pids < <(echo "$pid"; descendants "$pid"); fi
  done
  ((${#pids[@]})) || die "machine$1 is not running"
  kill -STOP "${pids[@]}" 2>/dev/null || true
  for name in $(machine_parts "$1"); do kill_recorded "$name"; done
  drop_service_addresses "${NODES[$1 - 1]}"
}

machine_start() { # NUMBER
  local name
  is_alive "etcd$1" || etcd_start "$1"
  is_alive "postgres$1" || patroni_start "$1"
  is_alive "rabbitmq$1" || rabbitmq_start "rabbitmq$1"
  for name in {quorum,scheduler}"$1"; do is_alive "$name" || start_service "$name"; done
  is_alive "init-${NODES[$1 - 1]}" || start_node "${NODES[$1 - 1]}"
  unlock_lab
  patroni_await "$1"
  rabbitmq_await "rabbitmq$1"
  for name in {quorum,scheduler}"$1"; do await_service "$name"; done
}
