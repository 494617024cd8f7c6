# shellcheck shell=bash
# The packages and servers that ./test needs. Sourced after engines.sh and containers.sh, with SCRATCH and RUN set to directories.

readonly SERVERS_KIB_MIN=$((12 << 20)) # memory that must be free before the servers' files, some GB in the end, are kept there
readonly UNUSED_QUEUE_MS=60000 # longer than any test leaves its broker alone
readonly ENGINES_CHOICE=${QUORATE_ENGINES:-auto}

install_all() {
  install_engines
  install_missing resource-agents=/usr/lib/ocf/resource.d/heartbeat/Dummy fence-agents=/usr/sbin/fence_dummy iproute2='/*bin/ip' nftables=/usr/sbin/nft kmod='/*bin/modprobe' \
    psmisc='/*bin/fuser' e2fsprogs='/*bin/mkfs.ext4' util-linux='/*bin/unshare' procps='/*bin/ps' amqp-tools=/usr/bin/amqp-publish nfs-kernel-server=/usr/sbin/rpc.mountd rpcbind='/*bin/rpcbind' \
    python3-pika=/usr/lib/python3/dist-packages/pika/__init__.py
  install_missing lvm2=/sbin/lvm libvirt-clients=/usr/bin/virsh iputils-ping=/bin/ping apache2-bin=/usr/sbin/apache2 \
    pgbouncer=/usr/sbin/pgbouncer curl=/usr/bin/curl etcd-server=/usr/bin/etcd prometheus=/usr/bin/promtool \
    pacemaker-cli-utils=/usr/sbin/crm_simulate podman=/usr/bin/podman runc='/usr/*bin/runc' busybox-static=/usr/share/doc/busybox-static
  [[ -z ${QUORATE_TEST_LONG:-} ]] || install_missing apache2=/etc/apache2/apache2.conf mariadb-server=/usr/bin/mysqld_safe \
    bind9=/usr/sbin/named bind9-host=/usr/bin/host samba=/usr/sbin/smbd smbclient=/usr/bin/smbclient slapd=/usr/sbin/slapd \
    ldap-utils=/usr/bin/ldapsearch tomcat10=/etc/tomcat10/server.xml
  [[ -n ${QUORATE_TEST_CHROMIUM:-} ]] || install_missing chromium=/usr/bin/chromium fonts-inter=/usr/share/fonts/opentype/inter
}

# True if the integration tests can start their servers in Docker. Given servers and an explicit QUORATE_ENGINES take precedence.
has_engine_containers() {
  [[ -z ${QUORATE_TEST_RABBITMQ:-} && $ENGINES_CHOICE == auto ]] || return 1
  timeout 30 docker info >/dev/null 2>&1 && pull_images "${ENGINE_IMAGES[@]}"
}

# One private broker and one private database for all tests. Tests keep apart by names of their own; labs by a virtual host and a
# database each.
start_servers() {
  [[ -z ${QUORATE_TEST_RABBITMQ:-} || -z ${QUORATE_TEST_POSTGRES:-} ]] || return 0
  local ports
  mapfile -t ports < <(free_ports 4)
  ((${#ports[@]} == 4)) || die "found no free ports"
  say "Starting RabbitMQ on port ${ports[0]} and PostgreSQL on port ${ports[3]}..."
  # No test outlives them, and on a slow disk hundreds of databases make a checkpoint last longer than any of them waits.
  local -x IN_MEMORY=''
  if (($(awk '/^MemAvailable/ { print $2 }' /proc/meminfo) >= SERVERS_KIB_MIN)); then IN_MEMORY=yes; fi
  start_rabbitmq "$SCRATCH/rabbitmq" "${ports[@]:0:3}"
  # Hundreds of small databases keep a vacuum busy for nothing.
  start_postgres "$SCRATCH/postgres" "${ports[3]}" autovacuum=off
  await_rabbitmq "$SCRATCH/rabbitmq" "${ports[0]}"
  write_rabbitmqctl "$SCRATCH/rabbitmq" "${ports[@]:0:3}"
  # So do the thousands of queues of tests that have ended. Those of parked messages are never read, and would expire under the tests that fill them.
  "$SCRATCH/rabbitmq/rabbitmqctl" -q set_policy forget '^(?!.*_(error|dead)$)' "{\"expires\": $UNUSED_QUEUE_MS}" --apply-to queues
  export QUORATE_TEST_RABBITMQ=amqp://guest:guest@127.0.0.1:${ports[0]}/
  export QUORATE_LAB_RABBITMQ=$QUORATE_TEST_RABBITMQ QUORATE_LAB_RABBITMQCTL=$SCRATCH/rabbitmq/rabbitmqctl
  QUORATE_TEST_POSTGRES=$(postgres_connection "${ports[3]}" postgres)
  export QUORATE_TEST_POSTGRES QUORATE_LAB_POSTGRES=$QUORATE_TEST_POSTGRES
}

# Stops the servers of start_servers, and deletes their data.
stop_servers() {
  local name
  [[ -e $RUN/rabbitmq.pid ]] || return 0
  for name in rabbitmq epmd postgres; do kill_recorded "$name"; done
  rm -rf "$SCRATCH"/{postgres,rabbitmq/mnesia}
  unset QUORATE_{TEST,LAB}_{RABBITMQ,POSTGRES} QUORATE_LAB_RABBITMQCTL
}

install_linters() {
  install_missing shellcheck=/usr/bin/shellcheck mypy=/usr/bin/mypy prometheus=/usr/bin/promtool
  RUFF=$(conda_prefix ruff=0.16)/bin/ruff || RUFF=ruff # Debian 12 has none
  export RUFF
  command -v npm >/dev/null || die "Node.js 26 is needed to check the dashboard, and 'npm' is not on the PATH"
}

# What tests/Install needs on the host.
install_testbed() {
  install_missing python3=/usr/bin/python3 nftables=/usr/sbin/nft e2fsprogs='/*bin/mkfs.ext4' iproute2='/*bin/ip' \
    openssl=/usr/bin/openssl mmdebstrap=/usr/bin/mmdebstrap python3-pika=/usr/lib/python3/dist-packages/pika/__init__.py
  install_ansible
}

install_ansible() { install_missing ansible-core=/usr/bin/ansible-playbook; }
