# Broker, database and HTTP encrypted, each server known by its certificate:
#
#   deploy/containers/make-certificates /etc/quorate/certificates      # a throw-away authority; or put your own files there
#   QUORATE_CERTIFICATES=/etc/quorate/certificates docker compose -f compose.yaml -f compose.tls.yaml up --detach
#
# Published ports stay the same and speak https. For "quorate" outside set SSL_CERT_FILE to ca.pem and QUORATE_API to https://localhost:8080.

x-trust: &trust
  SSL_CERT_FILE: /run/secrets/ca.pem

x-server: &server
  environment: &server-settings
    <<: *trust
    Quorate__Urls: https://*:8080;http://127.0.0.1:8081
    QUORATE_HEALTH_PORT: 8081
    Kestrel__Certificates__Default__Path: /run/secrets/certificate.pem
    Kestrel__Certificates__Default__KeyPath: /run/secrets/certificate.key

x-scheduler: &scheduler
  <<: *server
  environment: &scheduler-settings
    <<: *server-settings
    QUORATE_API: https://scheduler1:8080,https://scheduler2:8080

x-node: &node
  environment:
    <<: *trust
    Quorate__QuorumUrls: https://quorum1:8080,https://quorum2:8080

services:
  secrets:
    environment:
      QUORATE_BROKER_ADDRESS: amqps://rabbitmq:5671/
      QUORATE_AMQPS_PORT: ${QUORATE_AMQPS_PORT:-}
      QUORATE_DATABASE_OPTIONS: SSL Mode=VerifyFull;Root Certificate=/run/secrets/ca.pem
    volumes: ["${QUORATE_CERTIFICATES:?name the directory of the certificates}:/certificates:ro,z"]

  rabbitmq:
    volumes: [./deploy/containers/rabbitmq-tls.conf:/etc/rabbitmq/conf.d/30-tls.conf:ro,z]
    ports: ["127.0.0.1:${QUORATE_AMQPS_PORT:-8671}:5671"]
    healthcheck:
      test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/5671"]

  postgres:
    command: [postgres, -c, max_connections=300, -c, ssl=on, -c, ssl_cert_file=/run/secrets/certificate.pem, -c, ssl_key_file=/run/secrets/certificate.key]

  quorum1: *server
  quorum2: *server
  scheduler1: *scheduler
  scheduler2:
    environment: {<<: *scheduler-settings, QUORATE_API: "https://scheduler2:8080,https://scheduler1:8080"}
  executor1: *node
  executor2: *node
  executor3: *node
  rmtab1: {environment: *trust}
  rmtab2: {environment: *trust}
  rmtab3: {environment: *trust}
