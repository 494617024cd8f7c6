# shellcheck shell=bash
# What a lab consists of and how each part of it is started. Sourced by ./lab after engines.sh, with DIR set to an absolute path.
# shellcheck disable=SC2034 # ./lab reads some of these

# How long a membership must stay as it is to count as settled, and how long to wait for that.
readonly SETTLED_SECONDS=2 SETTLE_SECONDS_MAX=40
readonly SERVICE_START_SECONDS_MAX=60
readonly CLUSTER_START_SECONDS_MAX=120
readonly INIT_START_SECONDS_MAX=10
readonly EXECUTOR_RESTART_SECONDS_MAX=6
readonly NODE_NICE=-15
readonly TTL_DEFAULT=10000     # milliseconds, of the lease; the stop deadline is half of it
readonly TOKEN_GENERATED=3000  # without --ttl the stop deadline remains that of the default, as in an installation
readonly STOP_DEADLINE_MIN=500 # milliseconds
readonly SHARE_ADDRESS=200     # its last number, above those of all nodes
CONTROL_PLANE=(quorum1 quorum2 scheduler1 scheduler2)

# A test's own programs in place of the built ones.
program() { # quorate-quorum|quorate-scheduler|quorate-executor|quorate-guard
  if [[ -n ${QUORATE_LAB_PROGRAMS:-} ]]; then
    printf '%s/%s\n' "$QUORATE_LAB_PROGRAMS" "$1"
  elif [[ $1 == quorate-guard ]]; then
    printf '%s/services/executor/guard/bin/Release/net11.0/%s\n' "$ROOT" "$1"
  else
    printf '%s/services/%s/service/bin/Release/net11.0/%s\n' "$ROOT" "${1#quorate-}" "$1"
  fi
}

# The shipped programs cannot inject faults. Where a test asks for one, their runtime loads tests/Host, which ./test has built.
fault_injection() {
  local settings=${QUORATE_LAB_SET_QUORUM:-}${QUORATE_LAB_SET_SCHEDULER:-}${QUORATE_LAB_SET_NODE:-}
  [[ $settings == *CrashDirectory=* || ${QUORATE_TEST_UNSAFE_SECOND_OWNER:-} == 1 ]] || return 0
  echo "DOTNET_STARTUP_HOOKS=$ROOT/tests/Host/bin/Release/net11.0/Quorate.Tests.Host.dll"
}

# The node names in a cluster.conf, one a line.
nodes_in() { # FILE
  perl -0777 -ne 'tr/\0//d; s/<!--.*?-->//gs; while (/<clusternode\s+((?:[^<>"\x27]|"[^"]*"|\x27[^\x27]*\x27)*)>/gs) { my $a = $1;
    print "$2\n" if $a =~ /(?:^|\s)name\s*=\s*(["\x27])(.*?)\1/s }' "$1"
}

xml_text() { sed -e 's/&/\&amp;/g' -e 's/</\&lt;/g' -e 's/"/\&quot;/g' <<<"$1"; }

# How each node of a lab with --fence is cut off: by its management board, and by its power supply where that does not answer.
fence_methods() {
  [[ -z $FENCE ]] || printf '<fence><method name="management"><device name="board"/></method><method name="power"><device name="supply"/></method></fence>'
}

# The devices of --fence; the board does not answer while DIR/board-is-broken exists.
fence_devices() {
  local lab
  [[ -n $FENCE ]] || return 0
  lab=$(xml_text "$DIR")
  echo '  <fence_daemon post_fail_delay="0" post_join_delay="3"/>'
  echo '  <fencedevices>'
  echo "    <fencedevice name=\"board\" agent=\"fence_lab\" lab=\"$lab\" broken=\"$lab/board-is-broken\"/>"
  echo "    <fencedevice name=\"supply\" agent=\"fence_lab\" lab=\"$lab\"/>"
  echo '  </fencedevices>'
}

# What --nfs exports: a directory that stands for a shared disk, mounted on the owner alone, at an address that moves with it.
share() {
  local lab
  lab=$(xml_text "$DIR")
  echo '    <service name="share" domain="in-order" recovery="relocate">'
  echo "      <fs name=\"disk\" device=\"$lab/disk\" mountpoint=\"$lab/exported\" fstype=\"none\" options=\"bind\" force_unmount=\"1\" fsid=\"1\">"
  echo '        <nfsexport name="share"><nfsclient name="everybody" target="*" options="rw,insecure,no_subtree_check"/></nfsexport>'
  echo '      </fs>'
  echo "      <ip address=\"$NETWORK.$SHARE_ADDRESS/24\"/>"
  echo '    </service>'
}

# A cluster.conf with an ordered, a nofailback and a restricted domain, every service of which leaves its tracks in DIR/witness.
write_configuration() { # NODE...
  local node id=0 witness last_two=("$@")
  (($# <= 2)) || last_two=("${@:$#-1}")
  witness=$(xml_text "$DIR/witness")
  echo '<?xml version="1.0"?>'
  echo '<cluster name="lab" config_version="1">'
  echo "  <totem token=\"${TTL:-$TOKEN_GENERATED}\"/>"
  (($# == 2)) && echo '  <cman two_node="1" expected_votes="1"/>'
  echo '  <clusternodes>'
  for node; do echo "    <clusternode name=\"$node\" nodeid=\"$((++id))\" votes=\"1\"${KEEP:+ on_lease_loss=\"keep\"}>$(fence_methods)</clusternode>"; done
  echo '  </clusternodes>'
  fence_devices
  echo '  <rm>'
  echo '    <failoverdomains>'
  domain() { # NAME ATTRIBUTES NODE...
    local name=$1 attributes=$2 priority=0 rank='' member
    shift 2
    echo "      <failoverdomain name=\"$name\" $attributes>"
    for member; do
      [[ $attributes != *'ordered="1"'* ]] || rank=" priority=\"$((++priority))\""
      echo "        <failoverdomainnode name=\"$member\"$rank/>"
    done
    echo '      </failoverdomain>'
  }
  domain in-order 'ordered="1" restricted="0" nofailback="0" failback_delay="0"' "$@"
  domain stays 'ordered="1" restricted="0" nofailback="1"' "$@"
  domain last-two 'ordered="0" restricted="1" nofailback="0"' "${last_two[@]}"
  echo '    </failoverdomains>'
  service() { # NAME ATTRIBUTES
    echo "    <service name=\"$1\" $2>"
    echo "      <ocf agent=\"quorate:Witness\" name=\"$1\" directory=\"$witness\"/>"
    echo '    </service>'
  }
  service web 'domain="in-order" recovery="relocate"'
  service mail 'domain="stays" recovery="restart"'
  service files 'domain="last-two" recovery="relocate"'
  service batch 'recovery="disable"'
  service spare 'autostart="0"'
  [[ -z $NFS ]] || share
  echo '  </rm>'
  echo '</cluster>'
}

# Settings that only one kind of process shall see, such as QUORATE_LAB_SET_NODE="Quorate__Urls=http://127.0.0.1:0".
extra_settings() { # QUORUM|SCHEDULER|NODE
  local variable=QUORATE_LAB_SET_$1
  tr ' ' '\n' <<<"${!variable:-}" | grep . || true
}

common_settings() { # ADDRESS_OF_THIS_MACHINE
  printf '%s\n' "QUORATE_LAB_ID=$LAB_ID" "Quorate__ConfigurationFile=$DIR/cluster.conf" "Quorate__Bus=${BUS/127.0.0.1/"$1"}"
  [[ -z $BUS_PREFIX ]] || printf '%s\n' "Quorate__BusPrefix=$BUS_PREFIX"
  [[ -z $BUS_NODES ]] || printf '%s\n' "Quorate__BusNodes=${BUS_NODES//127.0.0.1/"$1"}"
  # The setting would override a lease time that is applied later.
  [[ -z $TTL ]] || grep -qs "<totem token=\"$TTL\"" "$DIR/cluster.conf" || printf '%s\n' "Quorate__TtlMilliseconds=$TTL"
  fault_injection
}

quorum_urls() { # ADDRESS_OF_THIS_MACHINE
  echo "Quorate__QuorumUrls=http://$1:$PORT_QUORUM1,http://$1:$PORT_QUORUM2"
}

port_of() { # NAME
  local variable=PORT_${1^^}
  printf '%s\n' "${!variable}"
}

# Starts one replica of quorum or scheduler and does not wait for it.
start_service() { # quorum1|quorum2|scheduler1|scheduler2
  local name=$1 kind=${1%[12]} port=PORT_${1^^} settings urls group=()
  urls=http://127.0.0.1:${!port}
  [[ -z $NETWORK || $kind != quorum ]] || urls="$urls;http://$(control_address):${!port}"
  mapfile -t settings < <(common_settings 127.0.0.1
    [[ $kind != quorum ]] || quorum_urls 127.0.0.1
    printf '%s\n' "Quorate__Database=$DATABASE" "Quorate__Urls=$urls" "Quorate__Replica=$name" \
      "Quorate__StateDirectory=$DIR/state/$name" \
      "Quorate__FenceAgentDirectories=$ROOT/examples/fence:/usr/sbin"
    extra_settings "${kind^^}")
  # Nodes unfence with the agents that the replicas fence with.
  [[ $kind != quorum ]] || printf '%s\n' "${settings[@]}" | grep ^Quorate__Fence >"$DIR/fence-settings"
  [[ -z $NETWORK ]] || group=(setpriv --regid "${!port}" --keep-groups --) # see filter_replica
  spawn "$name" "$DIR/log/$name.log" "${group[@]}" env -C "$DIR" "${settings[@]}" "$(program "quorate-$kind")"
}

await_service() { # NAME
  local port=PORT_${1^^}
  wait_until "$SERVICE_START_SECONDS_MAX" "$1" http_get "${!port}" /health/live ||
    die_with_log "$DIR/log/$1.log" "$1 does not respond on http://127.0.0.1:${!port}/health/live"
}

# The first process of a node's namespace, once it exists.
record_init() { # NODE
  local outer init
  outer=$(pid_of "node-$1") && init=$(ps -o pid= --ppid "$outer") && [[ -n $init ]] || return 1
  record_process "init-$1" "${init// /}"
}

# Starts a node: a PID namespace with its own mounts and host name. Killing its init takes all of it down, as a power cut would;
# what it wrote to its disk (DIR/nodes/NODE/state) stays.
#
# The guard's promise to reboot when it cannot stop all in time is what lets time count as fencing (rule S7); reboot(2) in a PID
# namespace ends the namespace and nothing else. A watchdog would reset this machine, so none is used.
start_node() { # NODE
  local node=$1 settings directories agents=() directory deadline address inside=() nfs=()
  mkdir -p "$DIR/nodes/$node/state"
  directories=${QUORATE_LAB_AGENTS:+$QUORATE_LAB_AGENTS:}$ROOT/examples/agents:/usr/lib/ocf
  while IFS= read -r directory; do
    [[ ! -d $directory ]] || agents+=(--agents "$directory")
  done < <(tr ':' '\n' <<<"$directories")
  deadline=$((${TTL:-$TTL_DEFAULT} / 2))
  ((deadline >= STOP_DEADLINE_MIN)) || deadline=$STOP_DEADLINE_MIN
  address=$(control_address)
  # Not "ip netns exec": that mounts another /sys, without the control groups the guard needs.
  [[ -z $NETWORK ]] || inside=(nsenter --net="/run/netns/$(namespace_of "$node")")
  if [[ -n $NFS ]]; then
    mkdir -p "$DIR/disk" "$DIR/exported" "$DIR/nodes/$node/server"
    nfs=("QUORATE_NFS_SERVER=$DIR/nodes/$node/server" "QUORATE_RMTAB=$(program quorate-rmtab)")
  fi
  mapfile -t settings < <(common_settings "$address"
    printf '%s\n' "QUORATE_NODE=$node" "Quorate__Node=$node" "Quorate__StateDirectory=$DIR/nodes/$node/state"
    quorum_urls "$address"
    cat "$DIR/fence-settings" 2>/dev/null || true
    extra_settings NODE)
  spawn "node-$node" "$DIR/log/$node.log" env -C "$DIR" "${settings[@]}" "${nfs[@]}" \
    "${inside[@]}" unshare --pid --fork --kill-child --mount --uts --mount-proc -- \
    /bin/sh "$ROOT/scripts/node-init.sh" "$(program quorate-guard)" --state "$DIR/nodes/$node/state" --node "$node" \
    "${agents[@]}" --stop-deadline "$deadline" --escalate reboot --watchdog none -- "$(program quorate-executor)"
  wait_until "$INIT_START_SECONDS_MAX" "node-$node" record_init "$node" ||
    die_with_log "$DIR/log/$node.log" "the namespace of $node did not come up"
  # A node that reboots itself loses its addresses too; see drop_service_addresses.
  # shellcheck disable=SC2016 # expanded by the inner shell
  [[ -z $NETWORK ]] || spawn "reset-$node" "$DIR/log/$node.log" env "QUORATE_LAB_ID=$LAB_ID" /bin/sh -c \
    'tail --pid="$0" --sleep-interval=0.2 --follow /dev/null; ip -n "$1" -4 address flush secondary' \
    "$(pid_of "init-$node")" "$(namespace_of "$node")"
}

# Kills an executor. The next one gets the priority of quorate-node.service, so that it starts within the lease on a busy machine.
# Nodes do not start with that priority, because several that start together would starve the engines.
crash_executor() { # PID
  local guard threads next until=$((SECONDS + EXECUTOR_RESTART_SECONDS_MAX))
  read -r guard < <(ps -o ppid= --pid "$1")
  threads=("/proc/$guard/task"/*)
  renice --priority "$NODE_NICE" --pid "${threads[@]##*/}" >/dev/null 2>&1 || true # a thread may have ended
  kill -KILL "$1"
  until next=$(pgrep --parent "$guard" --newest --exact quorate-executo) && [[ $next != "$1" ]]; do
    ((SECONDS < until)) || return 0
    sleep 0.05
  done
  # With autogroups, a nice value counts only within a session, and each executor has its own.
  echo "$NODE_NICE" 2>/dev/null >"/proc/$next/autogroup" || true
}

# The executor of a node. The kernel keeps 15 characters of a program's name.
executor_of() { # NODE
  local init
  init=$(pid_of "init-$1") || return 1
  ps -o pid=,comm= -p "$(descendants "$init" | paste -sd,)" 2>/dev/null | awk '$2 == "quorate-executo" { print $1; found = 1; exit } END { exit !found }'
}

# True when one scheduler says that the cluster is quorate and every node online.
cluster_is_up() {
  local cluster
  cluster=$(http_get "$PORT_SCHEDULER1" /api/cluster || http_get "$PORT_SCHEDULER2" /api/cluster) || return 1
  cluster=$(tr -d ' \r\n\t' <<<"$cluster")
  [[ $cluster == *'"isQuorate":true'* ]] && (($(grep -o '"state":"online"' <<<"$cluster" | wc -l) >= ${#NODES[@]}))
}

# True when the same generation was seen for SETTLED_SECONDS, with all nodes online and no service on its way.
cluster_has_settled() {
  local cluster generation now
  cluster_is_up || { SETTLED_GENERATION=; return 1; }
  cluster=$(http_get "$PORT_SCHEDULER1" /api/cluster | tr -d ' \r\n\t') || return 1
  [[ ! $cluster =~ \"state\":\"(uninitialized|starting|stopping|recoverable|recovering)\" ]] || return 1
  generation=$(grep -o '"generation":[0-9]*' <<<"$cluster" | head -n 1)
  now=$SECONDS
  if [[ $generation != "${SETTLED_GENERATION:-}" ]]; then SETTLED_GENERATION=$generation SETTLED_SINCE=$now; fi
  ((now - SETTLED_SINCE >= SETTLED_SECONDS))
}

# The broker's name; those of all members, one a line, where it is a cluster.
brokers() { if ((BROKERS == 1)); then echo rabbitmq; else seq -f 'rabbitmq%.0f' 1 "$BROKERS"; fi; }

# Directory, AMQP port, distribution port, epmd's port, name, and the members of its cluster.
broker_arguments() { # NAME
  local number=${1#rabbitmq} amqp distribution
  amqp=PORT_RABBITMQ$number distribution=PORT_DISTRIBUTION$number
  printf '%s\n' "$DIR/$1" "${!amqp}" "${!distribution}" "$PORT_EPMD"
  [[ -z $number ]] || { echo "$1"; brokers; }
}

# Writes the settings that quorate init would choose for the lab's lease. They depend on it only where the engines are replicated.
write_engine_settings() {
  local program=$CLI_PROGRAM
  mkdir -p "$DIR/engines"
  cp "$ENGINE_SETTINGS"/* "$DIR/engines"
  [[ $BROKERS != 1 && -n $TTL$CONFIG && $TTL != "$TOKEN_GENERATED" ]] || return 0
  [[ -z ${QUORATE_LAB_PROGRAMS:-} ]] || program=$QUORATE_LAB_PROGRAMS/quorate
  "$program" node engine-settings "$DIR/cluster.conf" "$DIR/engines" ${TTL:+--ttl "$TTL"} >&2 ||
    say "lab: $program wrote no engine settings; using those for a lease of $TOKEN_GENERATED ms"
}

# Starts a broker and does not wait for it.
rabbitmq_start() { # NAME
  local arguments RABBITMQ_ALSO_AT=''
  # shellcheck disable=SC2034 # read by start_rabbitmq
  local ENGINE_SETTINGS=$DIR/engines
  [[ -z $NETWORK ]] || RABBITMQ_ALSO_AT=$(control_address)
  mapfile -t arguments < <(broker_arguments "$1")
  mkdir -p "$DIR/$1/home"
  if [[ ! -e $DIR/$1/home/.erlang.cookie ]]; then
    (umask 077 && printf '%s' "quorate$LAB_ID" >"$DIR/$1/home/.erlang.cookie" && chmod 400 "$DIR/$1/home/.erlang.cookie")
  fi
  start_rabbitmq "${arguments[@]}"
  write_rabbitmqctl "${arguments[@]:0:5}"
}

rabbitmq_await() { # NAME
  local port=PORT_RABBITMQ${1#rabbitmq}
  await_rabbitmq "$DIR/$1" "${!port}" "$1"
}

# Waits until every member sees all others run: a queue that is declared before has no replicas on the missing ones.
await_cluster() {
  local first
  first=$(brokers | head -n 1)
  wait_until "$RABBITMQ_START_SECONDS_MAX" "$first" cluster_is_complete || die_with_log "$DIR/$first/server.log" "the brokers formed no cluster"
}

cluster_is_complete() { (($("$DIR/rabbitmq1/rabbitmqctl" -q eval 'length(rabbit_nodes:all_running()).') == BROKERS)); }

postgres_start() { start_postgres "$DIR/postgres" "$PORT_POSTGRES"; }

# Uses the broker of the environment, in a virtual host of the lab's own where QUORATE_LAB_RABBITMQCTL says how to make one,
# else under a prefix of its own; or says that a private one has to be started.
choose_rabbitmq() {
  BUS_PREFIX=
  if ((BROKERS > 1)); then
    PRIVATE_RABBITMQ=1
    BUS=amqp://guest:guest@127.0.0.1:$PORT_RABBITMQ1/
    BUS_NODES=127.0.0.1:$PORT_RABBITMQ2,127.0.0.1:$PORT_RABBITMQ3
  elif [[ -z ${QUORATE_LAB_RABBITMQ:-} ]]; then
    PRIVATE_RABBITMQ=1
    BUS=amqp://guest:guest@127.0.0.1:$PORT_RABBITMQ/
  elif [[ -n ${QUORATE_LAB_RABBITMQCTL:-} ]]; then
    local authority=${QUORATE_LAB_RABBITMQ#*://} user=guest
    [[ $authority != *@* ]] || user=${authority%%:*}
    "$QUORATE_LAB_RABBITMQCTL" -q add_vhost "quorate-lab-$LAB_ID" >&2
    "$QUORATE_LAB_RABBITMQCTL" -q set_permissions -p "quorate-lab-$LAB_ID" "$user" '.*' '.*' '.*' >&2
    BUS=amqp://${authority%%/*}/quorate-lab-$LAB_ID
  else
    BUS=$QUORATE_LAB_RABBITMQ
    BUS_PREFIX=lab-$LAB_ID.
    say "QUORATE_LAB_RABBITMQCTL is not set: queues on the given broker begin with $BUS_PREFIX, and stay there after down."
  fi
}

# One value of a connection string, by any of its names.
connection_value() { # CONNECTION_STRING NAME...
  local text=$1 name
  shift
  for name; do
    tr ';' '\n' <<<"$text" | sed -n "s/^ *$name *= *//Ip" | grep -m 1 . && return 0
  done
  return 0
}

# psql on the server of the environment.
given_psql() { # SQL
  local host port user password database
  host=$(connection_value "$QUORATE_LAB_POSTGRES" host server)
  port=$(connection_value "$QUORATE_LAB_POSTGRES" port)
  user=$(connection_value "$QUORATE_LAB_POSTGRES" username 'user id' user)
  password=$(connection_value "$QUORATE_LAB_POSTGRES" password)
  database=$(connection_value "$QUORATE_LAB_POSTGRES" database)
  PGPASSWORD=$password psql -X -q -v ON_ERROR_STOP=1 -h "${host:-127.0.0.1}" -p "${port:-5432}" -U "${user:-postgres}" \
    -d "${database:-postgres}" -c "$1" >&2
}

choose_postgres() {
  if [[ -z ${QUORATE_LAB_POSTGRES:-} ]]; then
    PRIVATE_POSTGRES=1
    DATABASE=$(postgres_connection "$PORT_POSTGRES" postgres)
  else
    given_psql "CREATE DATABASE quorate_lab_$LAB_ID"
    DATABASE=$(tr ';' '\n' <<<"$QUORATE_LAB_POSTGRES" | grep -vi '^ *database *=' | grep . | paste -sd';')
    DATABASE="$DATABASE;Database=quorate_lab_$LAB_ID"
  fi
}
