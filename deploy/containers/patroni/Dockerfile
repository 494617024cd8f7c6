# The database image of compose.yaml with Patroni and etcd added, so that an existing data directory keeps its server version and locales.
FROM postgres:17
RUN apt-get update && apt-get install --yes --no-install-recommends patroni python3-etcd etcd-server && rm -rf /var/lib/apt/lists/* \
    && install --directory --owner postgres --group postgres --mode 700 /var/lib/etcd-member
COPY start-patroni quorate-patroni /usr/local/bin/
RUN chmod 755 /usr/local/bin/start-patroni /usr/local/bin/quorate-patroni
USER postgres
STOPSIGNAL SIGTERM
ENTRYPOINT []
CMD ["start-patroni"]
