<resource-type name="nfsexport">
  <summary>Exports the parent file system to its nfsclient children.</summary>
  <run class="group" />
  <note>Passes `path` and `fsid` to its `nfsclient` children, which also start and check the NFS server.</note>
  <attribute name="name" is="primary" />
  <attribute name="device" inherit="device" />
  <attribute name="path" inherit="mountpoint" />
  <attribute name="fsid" inherit="fsid" />
  <action name="start" timeout="5s" />
  <action name="stop" timeout="5s" />
  <action name="recover" timeout="5s" />
  <action name="status monitor" every="1h" timeout="5s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="30s" />
  <child type="nfsexport" forbidden="yes" />
  <child type="nfsclient" />
</resource-type>
