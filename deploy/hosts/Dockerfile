# The image of a container host: the package, its engines, and Docker's client. scripts/package builds it.
ARG DEBIAN=debian:trixie-slim
FROM ${DEBIAN}

# The users own files on the host, so every release must give them the same numbers.
RUN number=1654 && for user in quorate quorate-etcd quorate-postgresql quorate-rabbitmq; do \
      groupadd --gid $number $user && useradd --uid $number --gid $number --home-dir /var/lib/$user --shell /usr/sbin/nologin $user \
      && number=$((number + 1)) || exit; done
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
      systemd systemd-sysv ca-certificates libgssapi-krb5-2 iproute2 iputils-ping kmod perl procps psmisc resource-agents \
      rabbitmq-server postgresql-17 patroni python3-etcd etcd-server docker-cli docker-compose e2fsprogs xfsprogs nfs-common jq nano \
      fence-agents-apc-snmp fence-agents-docker fence-agents-ipmilan fence-agents-pve fence-agents-redfish fence-agents-virsh \
      fence-agents-vmware-rest \
 && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/* /usr/lib/postgresql/*/lib/llvmjit* /usr/lib/*/libLLVM* /usr/lib/*/libz3*

COPY . /usr/lib/quorate/host/
# The network and the kernel are the host's, so systemd starts only the journal and Quorate's units.
RUN cd /usr/lib/quorate/host && dpkg --install quorate_*.deb && rm quorate_*.deb && cd /usr/lib/systemd/system \
 && find ./*.target.wants -type l ! -name '*journal*' -delete && rm -f ../system-generators/* \
 && for unit in quorum scheduler node rmtab; do \
      install -D --mode 644 /usr/lib/quorate/host/container.conf quorate-$unit.service.d/20-container.conf || exit; done \
 && mkdir quorate-node.service.wants && ln -s ../quorate-rmtab.service quorate-node.service.wants/
ENV container=docker
ENTRYPOINT ["/usr/lib/quorate/host/launch"]
