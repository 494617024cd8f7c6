# The programs as container images, one target each: quorum scheduler executor rmtab tools. All hold the same /opt/quorate, and
# differ in the Debian packages that they need beside it. compose.yaml builds and starts them. Version and revision come last, so that images
# that differ in nothing else share their layers.
#
# Plain instructions only, so that the classic builder takes it too. For a build from the same base images each time name them by digest:
# --build-arg DEBIAN=debian@sha256:... and so on. Debian's packages are those of the day, with their security updates.
ARG DEBIAN=debian:bookworm-slim
ARG SDK=mcr.microsoft.com/dotnet/sdk:11.0
ARG ASPNET=mcr.microsoft.com/dotnet/aspnet:11.0

FROM ${SDK} AS build
WORKDIR /source
# The projects alone first: as long as they do not change, packages are not restored again.
COPY Directory.*.props global.json ./
COPY clients/cli/managed/*.csproj clients/cli/managed/
COPY clients/cli/native/*.csproj clients/cli/native/
COPY clients/http/*.csproj clients/http/
COPY contracts/*.csproj contracts/
COPY libraries/fencing/core/*.csproj libraries/fencing/core/
COPY libraries/fencing/drivers/*.csproj libraries/fencing/drivers/
COPY libraries/hosting/*.csproj libraries/hosting/
COPY libraries/messaging/*.csproj libraries/messaging/
COPY libraries/model/*.csproj libraries/model/
COPY libraries/platform/*.csproj libraries/platform/
COPY services/machine/core/*.csproj services/machine/core/
COPY services/machine/service/*.csproj services/machine/service/
COPY services/quorum/core/*.csproj services/quorum/core/
COPY services/quorum/service/*.csproj services/quorum/service/
COPY services/quorum/witness/*.csproj services/quorum/witness/
COPY services/scheduler/core/*.csproj services/scheduler/core/
COPY services/scheduler/dashboard/*.csproj services/scheduler/dashboard/
COPY services/scheduler/service/*.csproj services/scheduler/service/
COPY services/executor/core/*.csproj services/executor/core/
COPY services/executor/guard/*.csproj services/executor/guard/
COPY services/executor/service/*.csproj services/executor/service/
COPY services/rmtab/core/*.csproj services/rmtab/core/
COPY services/rmtab/service/*.csproj services/rmtab/service/
RUN dotnet restore clients/cli/managed --use-current-runtime -p:PublishReadyToRun=true
COPY . .
# The command's project refers to every program, so that one folder holds them all. Compiled for this machine ahead of time: an executor that
# crashed is back before its lease runs out. Analyzers have their say in ./test.
RUN dotnet publish clients/cli/managed --no-restore --configuration Release --use-current-runtime --no-self-contained --output /opt/quorate \
      -p:PublishReadyToRun=true -p:ContinuousIntegrationBuild=true -p:RunAnalyzers=false \
 && find /opt/quorate -name '*.pdb' -delete \
 && cp LICENSE /opt/quorate/

FROM ${ASPNET} AS dotnet

# Debian's resource agents and fence agents are what the tests run against, so the programs live on Debian and bring their .NET along.
FROM ${DEBIAN} AS runtime
RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates libgssapi-krb5-2 libssl3 libstdc++6 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 1654 quorate && useradd --uid 1654 --gid 1654 --home-dir /var/lib/quorate --no-create-home quorate \
 && install --directory --owner quorate --group quorate --mode 700 /var/lib/quorate
COPY --from=dotnet /usr/share/dotnet /usr/share/dotnet
# "quorate health" says why not; this is asked again and again in each container, and does not start a .NET for it.
RUN printf '%s\n' '#!/bin/bash' 'exec 3<>"/dev/tcp/127.0.0.1/${QUORATE_HEALTH_PORT:-8080}" || exit' \
      'printf "GET /health/ready HTTP/1.0\r\n\r\n" >&3 && read -r _ status _ <&3 && [[ $status == 200 ]]' >/usr/local/bin/is-ready \
 && chmod 755 /usr/local/bin/is-ready
ENV DOTNET_ROOT=/usr/share/dotnet DOTNET_EnableDiagnostics=0 DOTNET_RUNNING_IN_CONTAINER=true PATH=/opt/quorate:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

FROM runtime AS programs
COPY --from=build /opt/quorate /opt/quorate

FROM programs AS tools
ARG VERSION=0.6.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Quorate tools" org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.version=${VERSION} org.opencontainers.image.revision=${REVISION}
USER quorate
ENTRYPOINT ["quorate"]

FROM programs AS scheduler
ARG VERSION=0.6.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Quorate scheduler" org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.version=${VERSION} org.opencontainers.image.revision=${REVISION}
USER quorate
HEALTHCHECK --interval=10s --timeout=30s --start-period=5m CMD ["is-ready"]
ENTRYPOINT ["quorate-scheduler"]

FROM programs AS rmtab
ARG VERSION=0.6.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Quorate rmtab" org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.version=${VERSION} org.opencontainers.image.revision=${REVISION}
# Root: rpc.mountd's table belongs to it.
HEALTHCHECK --interval=10s --timeout=30s --start-period=5m CMD ["is-ready"]
ENTRYPOINT ["quorate-rmtab"]

# The quorum replicas run the fence agents.
FROM runtime AS quorum
# With what the agents for management boards, power supplies and switches call. Without the descriptions of a cloud's hundreds of services, half of the image:
# fence_aws needs them, and an image of its own.
RUN apt-get update && apt-get install --yes --no-install-recommends \
      fence-agents fence-virt gnutls-bin ipmitool iputils-ping openssh-client sg3-utils snmp telnet \
 && rm -rf /var/lib/apt/lists/* /usr/lib/python3/dist-packages/botocore/data
COPY --from=build /opt/quorate /opt/quorate
ARG VERSION=0.6.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Quorate quorum" org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.version=${VERSION} org.opencontainers.image.revision=${REVISION}
USER quorate
HEALTHCHECK --interval=10s --timeout=30s --start-period=5m CMD ["is-ready"]
ENTRYPOINT ["quorate-quorum"]

# A node: the guard is the first process, so that nothing outlives it, and the executor its child. Resource agents act for root.
FROM runtime AS executor
# A node runs the agents of its own <unfence> devices.
RUN apt-get update && apt-get install --yes --no-install-recommends fence-agents openssh-client sg3-utils snmp telnet \
 && rm -rf /var/lib/apt/lists/* /usr/lib/python3/dist-packages/botocore/data
RUN apt-get update && apt-get install --yes --no-install-recommends resource-agents iproute2 iputils-ping kmod procps psmisc \
 && rm -rf /var/lib/apt/lists/*
COPY --from=build /opt/quorate /opt/quorate
ARG VERSION=0.6.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Quorate executor" org.opencontainers.image.licenses=Apache-2.0 \
      org.opencontainers.image.version=${VERSION} org.opencontainers.image.revision=${REVISION}
HEALTHCHECK --interval=10s --timeout=30s --start-period=5m CMD ["is-ready"]
ENTRYPOINT ["quorate-guard"]
