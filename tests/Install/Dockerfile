# A Debian machine with systemd and the packages that quorate.deb depends on and recommends.
ARG RELEASE=bookworm
FROM debian:${RELEASE}-slim
ARG RELEASE
# Debian 13 has a package for each fence agent.
RUN if [ "$RELEASE" = bookworm ]; then fence=fence-agents; else fence=fence-agents-docker; fi \
 && apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
      systemd systemd-sysv dbus ca-certificates libgssapi-krb5-2 iproute2 kmod perl procps psmisc resource-agents $fence \
      rabbitmq-server postgresql patroni python3-etcd etcd-server curl jq openssl rpm \
 && rm -rf /var/lib/apt/lists/* /usr/sbin/policy-rc.d /var/lib/dbus/machine-id && : >/etc/machine-id \
 && systemctl disable rabbitmq-server postgresql etcd \
 && systemctl mask systemd-binfmt.service proc-sys-fs-binfmt_misc.automount systemd-sysctl.service systemd-modules-load.service \
      getty.target apt-daily.timer apt-daily-upgrade.timer fstrim.timer e2scrub_all.timer e2scrub_reap.service
ENV container=docker
STOPSIGNAL SIGRTMIN+3
# Needs --cgroupns=private, so that the mount shows only the container's own cgroup.
CMD ["sh", "-c", "umount --recursive /sys/fs/cgroup && mount -t cgroup2 none /sys/fs/cgroup && exec /sbin/init"]
