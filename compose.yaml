# A whole cluster on one host, for trying Quorate: "docker compose up --detach" (or docker-compose), then
#
#   docker compose exec scheduler1 quorate status
#
# Passwords and tokens are made at the first start, into volumes of which each container sees its own. docs/containers.md says what can be set,
# and what a node in a container can and cannot do. compose.ha.yaml adds brokers, compose.tls.yaml encrypts.

# Each image is built for one service; its twins name it and come after that one. Two builds of one name at a time fail with a current Docker.
x-build:
  - &sources {context: ., dockerfile: deploy/containers/Dockerfile}
  - &version {VERSION: "${QUORATE_VERSION:-0.6.0}", REVISION: "${QUORATE_REVISION:-unknown}"}

x-service: &service
  restart: unless-stopped
  security_opt: ["no-new-privileges:true"]
  cap_drop: [ALL]
  logging: &logging
    driver: json-file
    options: {max-size: 10m, max-file: "3"}

# What quorum and scheduler have in common: no root, and nothing to write to but their own volume.
x-control: &control
  <<: *service
  read_only: true
  tmpfs: [/tmp]
  mem_limit: 512m
  cpus: ${QUORATE_CPUS:-1}
  pids_limit: 500

x-control-settings: &control-settings
  Quorate__ConfigurationFile: /run/secrets/cluster.conf
  Quorate__BusFile: /run/secrets/broker
  Quorate__DatabaseFile: /run/secrets/database
  Quorate__TokensFile: /run/secrets/tokens
  Quorate__Urls: http://*:8080

x-quorum: &quorum
  <<: *control
  image: quorate-quorum:${QUORATE_VERSION:-0.6.0}
  networks: [control, database, nodes]
  depends_on: &engines
    secrets: {condition: service_completed_successfully}
    rabbitmq: {condition: service_healthy}
    postgres: {condition: service_healthy}

x-scheduler: &scheduler
  <<: *control
  image: quorate-scheduler:${QUORATE_VERSION:-0.6.0}
  networks: [control, database, front]
  depends_on: *engines

# A node. Its guard reboots it (which ends the container, and Docker starts it again) when it cannot stop its services in time: that is what
# lets the others take over without a fence device.
x-executor: &executor
  <<: *service
  image: quorate-executor:${QUORATE_VERSION:-0.6.0}
  entrypoint: [sh, -c, 'exec quorate-guard --state /var/lib/quorate/guard --node "$$Quorate__Node" --agents /usr/local/lib/ocf --agents /usr/lib/ocf
    --containment processes --stop-deadline ${QUORATE_STOP_DEADLINE:-5000} --escalate reboot --watchdog none -- /opt/quorate/quorate-executor']
  # SYS_PTRACE: what a service has left is recognized by its environment, and another user's is shown only so.
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID, NET_BIND_SERVICE, SYS_BOOT, SYS_PTRACE]
  tmpfs: [/run, /tmp] # as after a reboot
  mem_limit: 1g
  cpus: ${QUORATE_CPUS:-1}
  pids_limit: 2000
  stop_grace_period: 15m # its services move to other nodes first, which may take 4 min, and what is left is stopped within 4 more
  networks: [nodes]
  depends_on: &what-nodes-need
    secrets: {condition: service_completed_successfully}
    rabbitmq: {condition: service_healthy}
    quorum1: {condition: service_healthy}

x-executor-settings: &executor-settings
  Quorate__BusFile: /run/secrets/broker
  Quorate__TokenFile: /run/secrets/token
  Quorate__QuorumUrls: http://quorum1:8080,http://quorum2:8080
  Quorate__StateDirectory: /var/lib/quorate/executor
  Quorate__Urls: http://127.0.0.1:8080

# Keeps the list of NFS clients of one node, whose exported directories and NFS state it shares.
x-rmtab: &rmtab
  <<: *service
  image: quorate-rmtab:${QUORATE_VERSION:-0.6.0}
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
  read_only: true
  tmpfs: [/tmp]
  mem_limit: 256m
  cpus: 1
  pids_limit: 200
  networks: [nodes]
  depends_on: &what-rmtab-needs
    secrets: {condition: service_completed_successfully}
    rabbitmq: {condition: service_healthy}

x-rmtab-settings: &rmtab-settings
  Quorate__BusFile: /run/secrets/broker
  Quorate__StateDirectory: /var/lib/quorate
  Quorate__Urls: http://127.0.0.1:8080

services:
  secrets:
    <<: *service
    restart: "no"
    image: quorate-tools:${QUORATE_VERSION:-0.6.0}
    build: {<<: *sources, target: tools, args: *version}
    user: root
    entrypoint: [/usr/local/bin/make-secrets]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    environment: {QUORATE_AMQP_PORT: "${QUORATE_AMQP_PORT:-}", QUORATE_SQL_PORT: "${QUORATE_SQL_PORT:-}"}
    volumes:
      - ./deploy/containers/make-secrets:/usr/local/bin/make-secrets:ro,z
      - ./deploy/containers:/deploy:ro,z
      - ${QUORATE_CONFIGURATION:-./deploy/containers/cluster.conf}:/etc/cluster/cluster.conf:ro,z
      - secrets:/secrets
      - secrets-rabbitmq:/for/rabbitmq
      - secrets-postgres:/for/postgres
      - secrets-quorum:/for/quorum
      - secrets-scheduler:/for/scheduler
      - secrets-node1:/for/node1
      - secrets-node2:/for/node2
      - secrets-node3:/for/node3

  rabbitmq:
    <<: *service
    image: rabbitmq:4-management
    hostname: rabbitmq
    environment:
      # Distribution and its name server are for rabbitmqctl in the container.
      RABBITMQ_NODENAME: rabbit@localhost
      ERL_EPMD_ADDRESS: 127.0.0.1
      # Sized for Quorate alone; see docs/requirements.md.
      # +Q: Erlang makes a table for as many files as it may open. Where a host allows a billion, that is more than all memory.
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: >-
        +S 1:1 +stbt u +SDcpu 1:1 +SDio 4 +P 65536 +Q 8192 +MMmcs 0 -kernel inet_dist_use_interface {127,0,0,1}
      # RabbitMQ 4.3 ignores the limit in 21-limits.conf.
      RABBITMQ_SERVER_START_ARGS: -rabbit quorum_wal_max_size_bytes 33554432
    cap_add: &engine-capabilities [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
    mem_limit: 1g
    cpus: ${QUORATE_CPUS:-1}
    networks: [control, nodes, amqp]
    ports: ["127.0.0.1:${QUORATE_AMQP_PORT:-8672}:5672"]
    volumes:
      - ./deploy/containers/rabbitmq.conf:/etc/rabbitmq/conf.d/20-quorate.conf:ro,z
      - ./deploy/containers/engines/rabbitmq.conf:/etc/rabbitmq/conf.d/21-limits.conf:ro,z
      - secrets-rabbitmq:/run/secrets:ro
      - rabbitmq:/var/lib/rabbitmq
    healthcheck: &broker-health
      # It listens once everything else of it works. rabbitmq-diagnostics would start a second Erlang for each look.
      test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/5672"]
      interval: 3s
      timeout: 30s
      start_period: 5m
    depends_on: &after-secrets
      secrets: {condition: service_completed_successfully}

  postgres:
    <<: *service
    image: postgres:17
    command: [postgres, -c, max_connections=300, -c, shared_buffers=32MB, -c, jit=off]
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/database.administrator
    cap_add: *engine-capabilities
    shm_size: 128m
    mem_limit: 1g
    cpus: ${QUORATE_CPUS:-1}
    networks: [database, sql]
    ports: ["127.0.0.1:${QUORATE_SQL_PORT:-8432}:5432"]
    volumes:
      - ./deploy/containers/make-database:/docker-entrypoint-initdb.d/make-database.sh:ro,z
      - ./deploy/containers/make-observer.sql:/docker-entrypoint-initdb.d/make-observer.sql:ro,z
      - ./services/machine/service/Engines/Database/restrict-readers.sql:/restrict-readers.sql:ro,z
      - secrets-postgres:/run/secrets:ro
      - postgres:/var/lib/postgresql/data
    healthcheck:
      # Over TCP: while its files are made it listens on a socket alone.
      test: [CMD, pg_isready, --quiet, --host=127.0.0.1, --username=postgres]
      interval: 3s
      timeout: 30s
      start_period: 5m
    stop_signal: SIGINT
    depends_on: *after-secrets

  quorum1:
    <<: *quorum
    build: {<<: *sources, target: quorum, args: *version}
    healthcheck: {interval: 3s} # others wait for it; each look costs the start of a process
    environment: {<<: *control-settings, Quorate__Replica: quorum1, Quorate__StateDirectory: /var/lib/quorate}
    volumes: [secrets-quorum:/run/secrets:ro, quorum1:/var/lib/quorate]

  quorum2:
    <<: *quorum
    depends_on: {<<: *engines, quorum1: {condition: service_started}}
    environment: {<<: *control-settings, Quorate__Replica: quorum2, Quorate__StateDirectory: /var/lib/quorate}
    volumes: [secrets-quorum:/run/secrets:ro, quorum2:/var/lib/quorate]

  scheduler1:
    <<: *scheduler
    build: {<<: *sources, target: scheduler, args: *version}
    environment: &scheduler-settings
      <<: *control-settings
      Quorate__Replica: scheduler1
      QUORATE_API: http://scheduler1:8080,http://scheduler2:8080
      QUORATE_TOKEN_FILE: /run/secrets/operator
    volumes: [secrets-scheduler:/run/secrets:ro]
    ports: ["127.0.0.1:${QUORATE_PORT:-8080}:8080"]

  scheduler2:
    <<: *scheduler
    depends_on: {<<: *engines, scheduler1: {condition: service_started}}
    # Asked in its container, it answers itself: the other one may hang.
    environment: {<<: *scheduler-settings, Quorate__Replica: scheduler2, QUORATE_API: "http://scheduler2:8080,http://scheduler1:8080"}
    volumes: [secrets-scheduler:/run/secrets:ro]
    ports: ["127.0.0.1:${QUORATE_PORT2:-8081}:8080"]

  executor1:
    <<: *executor
    build: {<<: *sources, target: executor, args: *version}
    hostname: node1
    environment: {<<: *executor-settings, Quorate__Node: node1}
    volumes:
      - secrets-node1:/run/secrets:ro
      - node1:/var/lib/quorate
      - nfs1:/var/lib/nfs
      - exports:/srv/exports
      - witness:/srv/witness
      - ./examples/agents:/usr/local/lib/ocf:ro,z

  executor2:
    <<: *executor
    depends_on: {<<: *what-nodes-need, executor1: {condition: service_started}}
    hostname: node2
    environment: {<<: *executor-settings, Quorate__Node: node2}
    volumes:
      - secrets-node2:/run/secrets:ro
      - node2:/var/lib/quorate
      - nfs2:/var/lib/nfs
      - exports:/srv/exports
      - witness:/srv/witness
      - ./examples/agents:/usr/local/lib/ocf:ro,z

  executor3:
    <<: *executor
    depends_on: {<<: *what-nodes-need, executor1: {condition: service_started}}
    hostname: node3
    environment: {<<: *executor-settings, Quorate__Node: node3}
    volumes:
      - secrets-node3:/run/secrets:ro
      - node3:/var/lib/quorate
      - nfs3:/var/lib/nfs
      - exports:/srv/exports
      - witness:/srv/witness
      - ./examples/agents:/usr/local/lib/ocf:ro,z

  rmtab1:
    <<: *rmtab
    build: {<<: *sources, target: rmtab, args: *version}
    environment: {<<: *rmtab-settings, Quorate__Node: node1}
    volumes: [secrets-node1:/run/secrets:ro, rmtab1:/var/lib/quorate, nfs1:/var/lib/nfs, exports:/srv/exports]

  rmtab2:
    <<: *rmtab
    depends_on: {<<: *what-rmtab-needs, rmtab1: {condition: service_started}}
    environment: {<<: *rmtab-settings, Quorate__Node: node2}
    volumes: [secrets-node2:/run/secrets:ro, rmtab2:/var/lib/quorate, nfs2:/var/lib/nfs, exports:/srv/exports]

  rmtab3:
    <<: *rmtab
    depends_on: {<<: *what-rmtab-needs, rmtab1: {condition: service_started}}
    environment: {<<: *rmtab-settings, Quorate__Node: node3}
    volumes: [secrets-node3:/run/secrets:ro, rmtab3:/var/lib/quorate, nfs3:/var/lib/nfs, exports:/srv/exports]

networks:
  # Programs to broker and database; programs of the nodes to broker and quorum, and to each other. A node reaches neither scheduler nor database.
  control: {internal: true}
  database: {internal: true}
  nodes: {internal: true}
  # An internal network cannot publish a port.
  front: {}
  amqp: {}
  sql: {}

volumes:
  secrets: {}
  secrets-rabbitmq: {}
  secrets-postgres: {}
  secrets-quorum: {}
  secrets-scheduler: {}
  secrets-node1: {}
  secrets-node2: {}
  secrets-node3: {}
  rabbitmq: {}
  postgres: {}
  quorum1: {}
  quorum2: {}
  node1: {}
  node2: {}
  node3: {}
  rmtab1: {}
  rmtab2: {}
  rmtab3: {}
  nfs1: {}
  nfs2: {}
  nfs3: {}
  exports: {} # what all nodes could export
  witness: {}
