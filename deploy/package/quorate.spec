# scripts/package defines package_version, glibc_version and tree. The programs are already built and must not be stripped.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _binary_payload w3.zstdio

Name: quorate
Version: %{package_version}
Release: 1
Summary: High-availability resource group manager
License: Apache-2.0
AutoReqProv: no
# Red Hat and SUSE name their packages differently, so libraries are required by their own names.
Requires: glibc >= %{glibc_version}, libgcc_s.so.1()(64bit), libstdc++.so.6()(64bit), libssl.so.3()(64bit), libgssapi_krb5.so.2()(64bit)
Requires: bash, ca-certificates, coreutils, findutils, grep, kmod, psmisc, util-linux, resource-agents
Requires: (iproute or iproute2), (perl-interpreter or perl), (procps-ng or procps), (shadow-utils or shadow)
Requires: (policycoreutils if selinux-policy)
Recommends: rabbitmq-server >= 3.10, postgresql-server >= 15, patroni, patroni-etcd, python3, etcd >= 3.4, fence-agents-all
Conflicts: rgmanager

%description
Quorate keeps each service running on exactly one node of a cluster. It reads
rgmanager's cluster.conf and provides clustat and clusvcadm.

%install
cp -al "%{tree}/usr" "%{buildroot}/"

%pre -f %{_sourcedir}/check-processor

%posttrans
/usr/lib/quorate/activate

%preun
if [ "$1" = 0 ]; then /usr/lib/quorate/deactivate; fi

%postun
if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi

%files
%defattr(-,root,root,-)
/usr/bin/*
/usr/lib/quorate
/usr/lib/systemd/system/*
/usr/share/bash-completion/completions/quorate
/usr/share/man/man8/*
%doc /usr/share/doc/quorate
