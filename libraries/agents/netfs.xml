<resource-type name="netfs">
  <summary>A network file system (NFS, CIFS), mounted from another machine.</summary>
  <!-- By default the heartbeat agent kills the processes that use the file system; rgmanager does not. -->
  <run class="ocf" provider="heartbeat" type="Filesystem" replaced-by="netfs">
    <join first="host" with=":" rest="export" to="device" />
    <map attribute="mountpoint" to="directory" />
    <map attribute="fstype" />
    <map attribute="options" />
    <map attribute="force_unmount" />
    <fixed parameter="fstype" value="nfs" />
    <fixed parameter="force_unmount" value="false" />
  </run>
  <tested>Linux NFS server and client</tested>
  <note>`fstype` is `nfs` (default), `nfs4` or `cifs`. The default `options` are `sync,hard,noac,nosharecache`, or `guest` for CIFS. Checks
    work as for `fs`. A stop aborts requests to a silent NFS server, and kills only with `force_unmount`.</note>
  <attribute name="name" is="primary" />
  <attribute name="mountpoint" is="unique required" />
  <attribute name="host" is="required" />
  <attribute name="export" is="required" />
  <attribute name="fstype" />
  <attribute name="no_unmount" handled="a stop leaves the file system mounted" />
  <attribute name="force_unmount" />
  <attribute name="options" />
  <attribute name="self_fence" handled="if the stop fails, the node is fenced and the service is recovered elsewhere" />
  <attribute name="use_findmnt" no-effect="the kernel's mount table is always read directly" />
  <action name="start" timeout="900s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1m" timeout="40s" />
  <action name="status monitor" depth="10" every="5m" timeout="40s" />
  <action name="status monitor" depth="20" every="10m" timeout="40s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="5s" />
  <child type="nfsexport" forbidden="yes" />
  <child type="nfsclient" forbidden="yes" />
</resource-type>
