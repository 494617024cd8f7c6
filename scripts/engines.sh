# shellcheck shell=bash
# RabbitMQ and PostgreSQL as private processes, all their files in one directory each. Sourced after processes.sh.

readonly ENGINES_DIRECTORY=${QUORATE_ENGINES_DIRECTORY:-/var/cache/quorate/engines}
readonly CONDA_SECONDS_MAX=300
readonly DEBIAN_RABBITMQ_PROGRAMS=/usr/lib/rabbitmq/bin # what /usr/sbin has are wrappers that change the user
readonly RABBITMQ_START_SECONDS_MAX=90
readonly POSTGRES_START_SECONDS_MAX=30
readonly POSTGRES_MOUNT=/var/lib/postgresql
# Sized for Quorate alone; see docs/requirements.md. compose.yaml has the same values.
readonly ERLANG_TUNING='+S 1:1 +stbt u +SDcpu 1:1 +SDio 4 +P 65536 +Q 8192 +MMmcs 0'
readonly POSTGRES_TUNING=(-c shared_buffers=32MB -c jit=off)
ENGINE_SETTINGS=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../deploy/containers/engines # a lab has its own, for its lease
readonly APT_LOCK_SECONDS_MAX=300

# Installs Debian packages whose file is missing, and says so.
install_missing() { # PACKAGE=FILE...
  local missing=() pair
  for pair; do
    compgen -G "${pair#*=}" >/dev/null || missing+=("${pair%%=*}")
  done
  ((${#missing[@]})) || return 0
  command -v apt-get >/dev/null || die "missing Debian packages: ${missing[*]}; apt-get was not found, so install them manually"
  ((EUID == 0)) || die "missing packages: ${missing[*]}; install them with: sudo apt-get install ${missing[*]}"
  say "Installing from Debian: ${missing[*]}"
  local log
  log=$(mktemp)
  # RUNLEVEL=1: the packages shall not start their own servers.
  if ! { apt-get update && DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get install --yes --no-install-recommends \
    -o "DPkg::Lock::Timeout=$APT_LOCK_SECONDS_MAX" "${missing[@]}"; } >"$log" 2>&1 </dev/null; then
    die_with_log "$log" "apt-get could not install ${missing[*]}"
  fi
  rm -f "$log"
}

# Installs a conda-forge package below ENGINES_DIRECTORY unless it is there, and prints its prefix. Fails without micromamba.
conda_prefix() { # PACKAGE=VERSION
  local prefix=$ENGINES_DIRECTORY/${1/=/-}
  if [[ ! -e $prefix/.complete ]]; then
    command -v micromamba >/dev/null || return 1
    (
      umask 022 # the user postgres runs these programs
      mkdir -p "$ENGINES_DIRECTORY" && exec 6>"$prefix.lock" && flock -w "$CONDA_SECONDS_MAX" 6 || exit 1
      [[ ! -e $prefix/.complete ]] || exit 0
      say "Installing from conda-forge into $prefix: $1" >&2
      rm -rf "$prefix"
      timeout "$CONDA_SECONDS_MAX" micromamba create --yes --prefix "$prefix" --override-channels --channel conda-forge "$1" \
        >"$prefix.log" 2>&1 </dev/null && touch "$prefix/.complete"
    ) || return 1
  fi
  echo "$prefix"
}

debian_postgres_programs() { dirname "$(compgen -G '/usr/lib/postgresql/*/bin/postgres' | sort -V | tail -n 1)"; }

# Installs the servers that QUORATE_ENGINES selects, and exports their directories. "auto" (the default) is "conda-forge" where that can
# be installed, otherwise "debian". Debian's packages also provide psql, epmd and the user postgres.
install_engines() {
  local choice=${QUORATE_ENGINES:-auto} rabbitmq postgres
  [[ $choice =~ ^(auto|conda-forge|debian)$ ]] || die "QUORATE_ENGINES must be auto, conda-forge or debian, not '$choice'"
  install_missing util-linux=/usr/bin/unshare procps=/usr/bin/ps \
    "rabbitmq-server=$DEBIAN_RABBITMQ_PROGRAMS/rabbitmq-server" 'postgresql=/usr/lib/postgresql/*/bin/postgres'
  QUORATE_RABBITMQ_PROGRAMS=$DEBIAN_RABBITMQ_PROGRAMS QUORATE_POSTGRES_PROGRAMS=$(debian_postgres_programs)
  export QUORATE_RABBITMQ_PROGRAMS QUORATE_POSTGRES_PROGRAMS
  [[ $choice != debian ]] || return 0
  if rabbitmq=$(conda_prefix rabbitmq-server=4) && postgres=$(conda_prefix postgresql=17); then
    QUORATE_RABBITMQ_PROGRAMS=$rabbitmq/lib/rabbitmq/sbin QUORATE_POSTGRES_PROGRAMS=$postgres/bin
  elif [[ $choice == auto ]]; then
    say "Using Debian's RabbitMQ and PostgreSQL: RabbitMQ 4 and PostgreSQL 17 need micromamba and access to conda-forge."
    export QUORATE_ENGINES=debian # labs started from here do not try again
  else
    die "cannot install RabbitMQ 4 and PostgreSQL 17: install micromamba, or see $ENGINES_DIRECTORY/*.log"
  fi
}

# Prints the program directory of a server. The first choice is recorded, because a restart must not change the version under the data.
server_programs() { # DIR FIRST_CHOICE
  [[ -s $1/programs ]] || echo "$2" >"$1/programs"
  cat "$1/programs"
}

rabbitmq_programs() { server_programs "$1" "${QUORATE_RABBITMQ_PROGRAMS:-$DEBIAN_RABBITMQ_PROGRAMS}"; } # DIR

# The variables that make a broker, and rabbitmqctl, use nothing outside DIR. Ports: AMQP, distribution, epmd.
rabbitmq_environment() { # DIR AMQP_PORT DISTRIBUTION_PORT EPMD_PORT [NAME]
  printf '%s\n' "HOME=$1/home" "RABBITMQ_NODENAME=${5:-quorate}@localhost" "RABBITMQ_NODE_IP_ADDRESS=127.0.0.1" \
    "PATH=$(rabbitmq_programs "$1")/../../erlang/bin:$PATH" \
    "RABBITMQ_NODE_PORT=$2" "RABBITMQ_DIST_PORT=$3" "ERL_EPMD_PORT=$4" "ERL_EPMD_ADDRESS=127.0.0.1" \
    "RABBITMQ_MNESIA_BASE=$1/mnesia" "RABBITMQ_LOG_BASE=$1/log" "RABBITMQ_CONFIG_FILE=$1/rabbitmq" \
    "RABBITMQ_ENABLED_PLUGINS_FILE=$1/plugins" "RABBITMQ_CONF_ENV_FILE=$1/no-such-file" "RABBITMQ_PID_FILE=$1/pid" \
    "RABBITMQ_FEATURE_FLAGS_FILE=$1/feature_flags" "RABBITMQ_GENERATED_CONFIG_DIR=$1/generated" "RABBITMQ_SCHEMA_DIR=$1/schema" \
    "RABBITMQ_ADVANCED_CONFIG_FILE=$1/advanced.config" "$(grep -v '^#' "$ENGINE_SETTINGS/rabbitmq-cluster.env")" \
    "RABBITMQ_SERVER_START_ARGS=-rabbit quorum_wal_max_size_bytes 33554432" \
    "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=$ERLANG_TUNING +sbwt none +sbwtdcpu none +sbwtdio none -kernel net_setuptime 2 \
-kernel inet_dist_use_interface {127,0,0,1}"
}

# Starts a broker and does not wait for it. Records it as NAME ("rabbitmq"), and its name server as "epmd", which must be our own: one
# that the broker starts by itself would serve others too and outlive it. With MEMBERs, itself among them, it forms a cluster with
# those; they need the same cookie. It listens on 127.0.0.1, and on RABBITMQ_ALSO_AT where that is set. With IN_MEMORY set, its queues are
# gone with it.
start_rabbitmq() { # DIR AMQP_PORT DISTRIBUTION_PORT EPMD_PORT [NAME MEMBER...]
  local dir=$1 name=${5:-rabbitmq} environment member count=0 place=()
  mkdir -p "$dir"/{home,mnesia,log}
  if [[ ! -e $dir/home/.erlang.cookie ]]; then
    od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >"$dir/home/.erlang.cookie"
    chmod 400 "$dir/home/.erlang.cookie"
  fi
  printf '[].\n' >"$dir/plugins"
  printf '%s\n' 'loopback_users = none' 'log.console = false' 'collect_statistics_interval = 60000' >"$dir/rabbitmq.conf"
  echo 'max_message_size = 134217728' >>"$dir/rabbitmq.conf" # the default of 3.10; tests send oversized messages
  cat "$ENGINE_SETTINGS/rabbitmq.conf" >>"$dir/rabbitmq.conf"
  if [[ -n ${QUORATE_RABBITMQ_DENY_DEPRECATED:-} && $(rabbitmq_programs "$dir") != "$DEBIAN_RABBITMQ_PROGRAMS" ]]; then
    # The defaults of RabbitMQ 4.3.
    printf 'deprecated_features.permit.%s = false\n' transient_nonexcl_queues global_qos >>"$dir/rabbitmq.conf"
  fi
  if (($# > 5)); then
    cp "$ENGINE_SETTINGS/advanced.config" "$dir"
    {
      cat "$ENGINE_SETTINGS/rabbitmq-cluster.conf"
      echo 'cluster_formation.peer_discovery_backend = classic_config'
      for member in "${@:6}"; do echo "cluster_formation.classic_config.nodes.$((++count)) = $member@localhost"; done
    } >>"$dir/rabbitmq.conf"
  fi
  mapfile -t environment < <(rabbitmq_environment "$dir" "$2" "$3" "$4" "${5:-}")
  if [[ -n ${RABBITMQ_ALSO_AT:-} ]]; then
    # The environment takes one address, and would win over these.
    mapfile -t environment < <(printf '%s\n' "${environment[@]}" | grep -vE '^RABBITMQ_NODE_(IP_ADDRESS|PORT)=')
    printf '%s\n' "listeners.tcp.own = 127.0.0.1:$2" "listeners.tcp.nodes = $RABBITMQ_ALSO_AT:$2" >>"$dir/rabbitmq.conf"
  fi
  is_alive epmd || spawn epmd "$dir/epmd.log" env "HOME=$dir/home" epmd -port "$4" -address 127.0.0.1
  # shellcheck disable=SC2016 # expanded by the inner shell
  [[ -z ${IN_MEMORY:-} ]] || place=(unshare --mount -- /bin/sh -c 'mount -t tmpfs quorate "$0" && exec "$@"' "$dir/mnesia")
  spawn "$name" "$dir/server.log" "${place[@]}" env -C "$dir" "${environment[@]}" "$(rabbitmq_programs "$dir")/rabbitmq-server"
}

# A program that runs rabbitmqctl against a broker started here: DIR/rabbitmqctl.
write_rabbitmqctl() { # DIR AMQP_PORT DISTRIBUTION_PORT EPMD_PORT [NAME]
  {
    printf '#!/bin/bash\nexec env'
    rabbitmq_environment "$@" | while IFS= read -r pair; do printf ' %q' "$pair"; done
    printf ' %q "$@"\n' "$(rabbitmq_programs "$1")/rabbitmqctl"
  } >"$1/rabbitmqctl"
  chmod +x "$1/rabbitmqctl"
}

# True when a broker greets: the first byte it sends is that of a method frame.
rabbitmq_greets() { # PORT
  # shellcheck disable=SC2016 # expanded by the inner shell
  [[ $(timeout 3 bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1" && printf "AMQP\0\0\011\001" >&3 && head -c 1 <&3 | od -An -tx1' _ "$1" 2>/dev/null) == " 01" ]]
}

await_rabbitmq() { # DIR AMQP_PORT [NAME]
  wait_until "$RABBITMQ_START_SECONDS_MAX" "${3:-rabbitmq}" rabbitmq_greets "$2" ||
    die_with_log "$1/server.log" "RabbitMQ did not come up on port $2 within $RABBITMQ_START_SECONDS_MAX s; more in $1/log"
}

# Starts a database server, makes its files first where there are none, and waits for it. Records "postgres".
#
# The server refuses to run as root, and the user postgres may be unable to reach DIR (a clone in /root). In a mount
# namespace of its own it finds DIR at the place where its home is; with IN_MEMORY set, an empty place that is gone with it.
start_postgres() { # DIR PORT [SETTING=VALUE...]
  local dir=$1 port=$2 programs setting settings=("${POSTGRES_TUNING[@]}")
  for setting in "${@:3}"; do settings+=(-c "$setting"); done
  mkdir -p "$dir"
  programs=$(server_programs "$dir" "${QUORATE_POSTGRES_PROGRAMS:-$(debian_postgres_programs)}")
  chown postgres: "$dir"
  # The caller knows that none runs on this data. The server would take a dead predecessor that nobody reaped for a living one.
  rm -f "$dir/data/postmaster.pid"
  # shellcheck disable=SC2016 # expanded by the inner shell
  spawn postgres "$dir.log" unshare --mount -- /bin/sh -c '
    if [ -n "$IN_MEMORY" ]; then mount -t tmpfs -o uid=postgres,gid=postgres,mode=700 quorate "$4"; else mount --bind "$1" "$4"; fi && cd "$4" || exit 1
    as() { setpriv --reuid=postgres --regid=postgres --init-groups -- "$@"; }
    [ -f data/PG_VERSION ] || as "$3/initdb" -D "$4/data" -U postgres -A trust -E UTF8 --locale=C --no-instructions >initdb.log 2>&1 || { cat initdb.log; exit 1; }
    programs=$3 home=$4 port=$2
    shift 4
    exec setpriv --reuid=postgres --regid=postgres --init-groups -- "$programs/postgres" -D "$home/data" -p "$port" \
      -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c max_connections=300 "$@"' \
    postgres "$dir" "$port" "$programs" "$POSTGRES_MOUNT" "${settings[@]}"
  wait_until "$POSTGRES_START_SECONDS_MAX" postgres "$programs/pg_isready" -q -U postgres -h 127.0.0.1 -p "$port" ||
    die_with_log "$dir.log" "PostgreSQL did not come up on port $port within $POSTGRES_START_SECONDS_MAX s"
}

postgres_connection() { # PORT DATABASE
  printf 'Host=127.0.0.1;Port=%s;Username=postgres;Database=%s\n' "$1" "$2"
}
