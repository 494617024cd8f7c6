<resource-type name="vm" references-max="1" initialize-on-add="no" stop-on-delete="no">
  <summary>A virtual machine, managed as a service.</summary>
  <run class="ocf" provider="heartbeat" type="VirtualDomain" replaced-by="vm">
    <map attribute="xmlfile" to="config" />
    <map attribute="hypervisor_uri" to="hypervisor" unless="auto" />
    <map attribute="migration_uri" to="migrateuri" unless="auto" />
    <map attribute="snapshot" unless="" />
  </run>
  <tested>libvirt with QEMU, including live migration</tested>
  <note>The guest is created from `xmlfile`, or from the first `NAME.xml` or `NAME` in the colon-separated `path`. Otherwise the guest
    defined in libvirt is started. Checks and stops do not need the file.</note>
  <note>A stop saves the guest in the directory `snapshot`, or else shuts it down. Shortly before the stop timeout the guest is destroyed;
    with `no_kill` the stop fails instead. A node that loses its lease ignores both attributes.</note>
  <note>The memory image is `NAME.state`. An outdated one, rgmanager's and libvirt's managed save are not restored.</note>
  <note>`status_program` is a shell command. A start waits until it succeeds, and checks of depth 10 run it.</note>
  <note>`migration_uri` defaults to `qemu+ssh://%s/system` for QEMU. `%s` is the target node, or its host in `migration_mapping`
    (`node:host,node:host`). `migrate="pause"` omits `--live`, `tunnelled` adds `--tunnelled --p2p`, and `migrate_options` is passed to
    `virsh migrate`, with the target in place of `%n`. After a failed migration the guest keeps running on its owner.</note>
  <attribute name="name" is="primary" />
  <attribute name="domain" is="reconfigurable" />
  <attribute name="autostart" is="reconfigurable" default="1" />
  <attribute name="exclusive" is="reconfigurable" default="0" />
  <attribute name="recovery" is="reconfigurable" />
  <attribute name="migration_mapping" is="reconfigurable" />
  <attribute name="use_virsh" default="" no-effect="virsh is always used, because Xen no longer has xm" />
  <attribute name="xmlfile" />
  <attribute name="migrate" default="live" />
  <attribute name="path" />
  <attribute name="snapshot" default="" />
  <attribute name="depend" is="reconfigurable" />
  <attribute name="depend_mode" is="reconfigurable" default="hard" />
  <attribute name="max_restarts" is="reconfigurable" default="0" />
  <attribute name="restart_expire_time" is="reconfigurable" default="0" />
  <attribute name="on_stop_failure" is="reconfigurable" default="hold" />
  <attribute name="priority" is="reconfigurable" />
  <attribute name="status_program" is="reconfigurable" default="" />
  <attribute name="hypervisor" default="auto" />
  <attribute name="hypervisor_uri" default="auto" />
  <attribute name="migration_uri" default="auto" />
  <attribute name="migrate_options" />
  <attribute name="tunnelled" />
  <attribute name="no_kill" />
  <attribute name="where" is="reconfigurable" />
  <attribute name="prefer_where" is="reconfigurable" />
  <attribute name="move_where" is="reconfigurable" />
  <attribute name="uses" is="reconfigurable" />
  <action name="start" timeout="300s" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="30s" timeout="30s" />
  <action name="status monitor" depth="10" every="60s" timeout="30s" />
  <action name="reconfig" timeout="10s" />
  <action name="migrate" timeout="10m" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="5s" />
</resource-type>
