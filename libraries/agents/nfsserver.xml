<resource-type name="nfsserver" references-max="1">
  <summary>An NFS server that stores its state on the parent file system.</summary>
  <run class="ocf" provider="heartbeat" type="nfsserver" replaced-by="nfsserver">
    <join first="path" with="/" rest="nfspath" to="nfs_shared_infodir" />
  </run>
  <tested>Linux NFS server and client, versions 3 and 4.2</tested>
  <note>The NFSv4 server scope is `krbhost`, or else the resource's name. It is the same on every node, so clients can reclaim their state
    after a failover. For Kerberos, every node's keytab must have the `nfs/` principal of `krbhost`.</note>
  <note>A check fails when the nfsd threads or one of the server's daemons are gone. Without systemd, `statdport` applies only when
    `rpc.statd` is not already running.</note>
  <attribute name="name" is="primary" />
  <attribute name="path" inherit="mountpoint" />
  <attribute name="nfspath" default=".clumanager/nfs" />
  <attribute name="statdport" />
  <attribute name="krbhost" />
  <action name="start" timeout="40s" />
  <action name="stop" timeout="20s" />
  <action name="recover" timeout="5s" />
  <action name="status monitor" every="30s" timeout="20s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="30s" />
  <child type="nfsexport" forbidden="yes" />
  <child type="nfsserver" forbidden="yes" />
  <child type="nfsclient" start="1" stop="2" />
  <child type="ip" start="2" stop="1" />
</resource-type>
