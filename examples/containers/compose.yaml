# Nodes that can manage IP addresses and file systems, and a fence device that stops a node's container:
#
#   docker compose -f compose.yaml -f examples/containers/compose.yaml up --detach
#
# Access to docker-gate equals root access to this machine. It accepts only the client certificate it issues to the quorum replicas.

x-node: &node
  # An address needs NET_ADMIN (and NET_RAW to announce it). A mount needs SYS_ADMIN and must be allowed by AppArmor.
  cap_add: [NET_ADMIN, NET_RAW, SYS_ADMIN]
  security_opt: ["apparmor:unconfined"]

services:
  secrets:
    volumes: ["${QUORATE_CONFIGURATION:-./examples/containers/cluster.conf}:/etc/cluster/cluster.conf:ro,z"]

  docker-gate:
    build: ./examples/containers/docker-gate
    init: true # forwards the stop signal
    restart: unless-stopped
    networks: [fencing]
    security_opt: ["label:disable"] # SELinux would deny access to the socket
    volumes: ["/var/run/docker.sock:/var/run/docker.sock", "gate:/run/gate"]

  quorum1: &fences {networks: [fencing], volumes: ["gate:/run/gate:ro"]}
  quorum2: *fences

  # These names match the plug attributes in cluster.conf.
  executor1: {<<: *node, container_name: "${QUORATE_CONTAINERS:-quorate}-node1"}
  executor2: {<<: *node, container_name: "${QUORATE_CONTAINERS:-quorate}-node2"}
  executor3: {<<: *node, container_name: "${QUORATE_CONTAINERS:-quorate}-node3"}

networks:
  fencing: {internal: true}

volumes:
  gate:
