# Three brokers in place of one: any of them may be lost. Not together with compose.tls.yaml, which knows one broker.
#
#   docker compose -f compose.yaml -f compose.ha.yaml up --detach
#
# "docker compose exec rabbitmq rabbitmqctl cluster_status" names all three. After "down", "up" waits for each of them: where one is lost for good, start the
# programs with "docker compose up --detach --no-deps" and their names.
#
# The queues of a broker that ran alone before stay behind with it; nothing is lost by that, since the database has what they were about.

# The name of a broker that is gone may be looked for outside, and whoever asks waits for the answer: brokers for each queue, programs for each connection.
x-names: &names ["timeout:1", "attempts:1"]

x-broker: &broker
  dns_opt: *names
  restart: unless-stopped
  security_opt: ["no-new-privileges:true"]
  cap_drop: [ALL]
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
  image: rabbitmq:4-management
  env_file: deploy/containers/engines/rabbitmq-cluster.env
  # The first one is waited for, so that all join it. Where it is lost for good the others start without it, a little later.
  command: [bash, -c, "for try in {1..30}; do (: </dev/tcp/rabbitmq/25672) 2>/dev/null && break; sleep 1; done; exec docker-entrypoint.sh rabbitmq-server"]
  mem_limit: 1g
  cpus: ${QUORATE_CPUS:-1}
  networks: [control, nodes]
  healthcheck:
    test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/5672"]
    interval: 3s
    timeout: 30s
    start_period: 5m
  depends_on:
    secrets: {condition: service_completed_successfully}
    rabbitmq: {condition: service_started}

# They start once all brokers are there: a queue that is made earlier has no copy on those that are missing.
x-program: &program
  dns_opt: *names
  environment: {Quorate__BusNodes: "rabbitmq2:5672,rabbitmq3:5672"}
  depends_on:
    rabbitmq2: {condition: service_healthy}
    rabbitmq3: {condition: service_healthy}

services:
  secrets:
    volumes: [rabbitmq:/brokers/rabbitmq, rabbitmq2:/brokers/rabbitmq2, rabbitmq3:/brokers/rabbitmq3]

  rabbitmq:
    dns_opt: *names
    env_file: deploy/containers/engines/rabbitmq-cluster.env
    environment:
      RABBITMQ_NODENAME: rabbit@rabbitmq
      ERL_EPMD_ADDRESS: ""
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 1:1 +stbt u +SDcpu 1:1 +SDio 4 +P 65536 +Q 8192 +MMmcs 0 -kernel net_setuptime 2
      RABBITMQ_SERVER_START_ARGS: -rabbit quorum_wal_max_size_bytes 33554432
    volumes:
      - ./deploy/containers/rabbitmq-cluster.conf:/etc/rabbitmq/conf.d/40-cluster.conf:ro,z
      - ./deploy/containers/engines/rabbitmq-cluster.conf:/etc/rabbitmq/conf.d/41-timeouts.conf:ro,z
      - ./deploy/containers/engines/advanced.config:/etc/rabbitmq/advanced.config:ro,z

  rabbitmq2:
    <<: *broker
    hostname: rabbitmq2
    environment:
      RABBITMQ_NODENAME: rabbit@rabbitmq2
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 1:1 +stbt u +SDcpu 1:1 +SDio 4 +P 65536 +Q 8192 +MMmcs 0 -kernel net_setuptime 2
      RABBITMQ_SERVER_START_ARGS: -rabbit quorum_wal_max_size_bytes 33554432
    volumes:
      - ./deploy/containers/rabbitmq.conf:/etc/rabbitmq/conf.d/20-quorate.conf:ro,z
      - ./deploy/containers/engines/rabbitmq.conf:/etc/rabbitmq/conf.d/21-limits.conf:ro,z
      - ./deploy/containers/rabbitmq-cluster.conf:/etc/rabbitmq/conf.d/40-cluster.conf:ro,z
      - ./deploy/containers/engines/rabbitmq-cluster.conf:/etc/rabbitmq/conf.d/41-timeouts.conf:ro,z
      - ./deploy/containers/engines/advanced.config:/etc/rabbitmq/advanced.config:ro,z
      - secrets-rabbitmq:/run/secrets:ro
      - rabbitmq2:/var/lib/rabbitmq

  rabbitmq3:
    <<: *broker
    hostname: rabbitmq3
    environment:
      RABBITMQ_NODENAME: rabbit@rabbitmq3
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 1:1 +stbt u +SDcpu 1:1 +SDio 4 +P 65536 +Q 8192 +MMmcs 0 -kernel net_setuptime 2
      RABBITMQ_SERVER_START_ARGS: -rabbit quorum_wal_max_size_bytes 33554432
    volumes:
      - ./deploy/containers/rabbitmq.conf:/etc/rabbitmq/conf.d/20-quorate.conf:ro,z
      - ./deploy/containers/engines/rabbitmq.conf:/etc/rabbitmq/conf.d/21-limits.conf:ro,z
      - ./deploy/containers/rabbitmq-cluster.conf:/etc/rabbitmq/conf.d/40-cluster.conf:ro,z
      - ./deploy/containers/engines/rabbitmq-cluster.conf:/etc/rabbitmq/conf.d/41-timeouts.conf:ro,z
      - ./deploy/containers/engines/advanced.config:/etc/rabbitmq/advanced.config:ro,z
      - secrets-rabbitmq:/run/secrets:ro
      - rabbitmq3:/var/lib/rabbitmq

  quorum1: *program
  quorum2: *program
  scheduler1: *program
  scheduler2: *program
  executor1: *program
  executor2: *program
  executor3: *program
  rmtab1: *program
  rmtab2: *program
  rmtab3: *program

volumes:
  rabbitmq2: {}
  rabbitmq3: {}
