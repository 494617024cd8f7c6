# Completes the replicated layout: PostgreSQL under Patroni and etcd in strict synchronous mode, and a third quorum replica.
#
#   docker compose -f compose.yaml -f compose.ha.yaml -f compose.patroni.yaml up --detach
#
# An existing database becomes the first primary. For a running cluster, follow docs/development/engines.md.

x-container: &container
  dns_opt: ["timeout:1", "attempts:1"]
  restart: unless-stopped
  security_opt: ["no-new-privileges:true"]
  cap_drop: [ALL]
  cpus: ${QUORATE_CPUS:-1}
  logging:
    driver: json-file
    options: {max-size: 10m, max-file: "3"}

x-image: &image quorate-patroni:${QUORATE_VERSION:-0.6.0}

x-etcd: &etcd
  <<: *container
  image: *image
  command:
    - bash
    - -c
    - exec etcd --name $$HOSTNAME --data-dir /var/lib/etcd-member --auto-compaction-retention 1
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$$HOSTNAME:2379
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$$HOSTNAME:2380
      --initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
  env_file: deploy/containers/engines/etcd.env
  mem_limit: 512m
  networks: [etcd]

x-standby: &standby
  <<: *container
  image: *image
  shm_size: 128m
  mem_limit: 1g
  networks: [database, etcd]
  healthcheck:
    test: [CMD, pg_isready, --quiet, --host=127.0.0.1, --username=postgres]
    interval: 3s
    timeout: 30s
    start_period: 5m
  depends_on:
    postgres: {condition: service_started}

# The label makes compose recreate the container, which then reads the new connection string.
x-database-client: &database-client
  labels: {quorate.database: patroni}
  depends_on:
    postgres2: {condition: service_healthy}
    postgres3: {condition: service_healthy}

x-executor: &executor
  environment: &replicas {Quorate__QuorumUrls: "http://quorum1:8080,http://quorum2:8080,http://quorum3:8080"}

x-quorum: &quorum
  <<: *database-client
  networks: [control, database, nodes, etcd]
  environment: &peers
    <<: *replicas
    Quorate__TokenFile: /run/secrets/token
    Quorate__EtcdUrls: http://etcd1:2379,http://etcd2:2379,http://etcd3:2379

services:
  secrets:
    environment: {QUORATE_DATABASE_HOSTS: "postgres,postgres2,postgres3"}

  etcd1: {<<: *etcd, hostname: etcd1, volumes: ["etcd1:/var/lib/etcd-member"], build: deploy/containers/patroni}
  etcd2: {<<: *etcd, hostname: etcd2, volumes: ["etcd2:/var/lib/etcd-member"], depends_on: [etcd1]}
  etcd3: {<<: *etcd, hostname: etcd3, volumes: ["etcd3:/var/lib/etcd-member"], depends_on: [etcd1]}

  postgres:
    image: *image
    hostname: postgres
    command: [start-patroni]
    dns_opt: ["timeout:1", "attempts:1"]
    networks: [database, etcd]
    volumes: ["./deploy/containers/engines/patroni.json:/etc/quorate/patroni.json:ro,z", "patroni1:/var/lib/postgresql"]
    stop_signal: SIGTERM
    depends_on:
      etcd2: {condition: service_started}
      etcd3: {condition: service_started}

  postgres2:
    <<: *standby
    hostname: postgres2
    volumes: ["secrets-postgres:/run/secrets:ro", "patroni2:/var/lib/postgresql", "postgres2:/var/lib/postgresql/data"]

  postgres3:
    <<: *standby
    hostname: postgres3
    volumes: ["secrets-postgres:/run/secrets:ro", "patroni3:/var/lib/postgresql", "postgres3:/var/lib/postgresql/data"]

  quorum3:
    <<: *container
    image: quorate-quorum:${QUORATE_VERSION:-0.6.0}
    read_only: true
    tmpfs: [/tmp]
    mem_limit: 512m
    pids_limit: 500
    networks: [control, database, nodes, etcd]
    environment:
      <<: *peers
      Quorate__ConfigurationFile: /run/secrets/cluster.conf
      Quorate__BusFile: /run/secrets/broker
      Quorate__BusNodes: rabbitmq2:5672,rabbitmq3:5672
      Quorate__DatabaseFile: /run/secrets/database
      Quorate__TokensFile: /run/secrets/tokens
      Quorate__Urls: http://*:8080
      Quorate__Replica: quorum3
      Quorate__StateDirectory: /var/lib/quorate
    volumes: ["secrets-quorum:/run/secrets:ro", "quorum3:/var/lib/quorate"]
    depends_on:
      quorum1: {condition: service_started}

  quorum1: *quorum
  quorum2: *quorum
  scheduler1: *database-client
  scheduler2: *database-client
  executor1: *executor
  executor2: *executor
  executor3: *executor

networks:
  etcd: {internal: true} # etcd has no authentication, so only the database servers and quorum replicas can reach it

volumes:
  etcd1: {}
  etcd2: {}
  etcd3: {}
  # quorate-patroni marks a rewind or copy beside the data directory. The mark must outlive the container.
  patroni1: {}
  patroni2: {}
  patroni3: {}
  postgres2: {}
  postgres3: {}
  quorum3: {}
