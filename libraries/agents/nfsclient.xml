<resource-type name="nfsclient">
  <summary>The hosts that may mount an NFS export, and their options. Inherits path and fsid from its parents.</summary>
  <run class="ocf" provider="heartbeat" type="exportfs" replaced-by="nfsclient">
    <map attribute="target" to="clientspec" />
    <map attribute="path" to="directory" />
    <map attribute="options" />
    <map attribute="fsid" />
  </run>
  <tested>exportfs, Linux NFS server and client</tested>
  <note>`fsid=` in `options` overrides the attribute `fsid`. Without either, the fsid is derived from the path and is the same on every
    node.</note>
  <note>A check fails when the export, the nfsd threads or `rpc.mountd` are gone. A start or recovery starts the NFS server if
    necessary.</note>
  <attribute name="name" is="primary unique" />
  <attribute name="target" is="required" />
  <attribute name="path" inherit="path" />
  <attribute name="svcname" inherit="service%name" />
  <attribute name="fsid" inherit="fsid" />
  <attribute name="options" />
  <attribute name="allow_recover" handled="a missing export is restored in place; with `0` the service fails instead" />
  <attribute name="service_name" inherit="service%name" />
  <attribute name="use_cache" inherit="service%nfs_client_cache" no-effect="checks read the export table directly and need no cache" />
  <action name="start" timeout="90s" />
  <action name="stop" timeout="120s" />
  <action name="recover" timeout="90s" />
  <action name="status monitor" every="1m" timeout="20s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="30s" />
</resource-type>
