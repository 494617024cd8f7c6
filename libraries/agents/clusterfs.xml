<resource-type name="clusterfs">
  <summary>A cluster file system (GFS, GFS2): mounted on the owner, allowed to be mounted elsewhere too.</summary>
  <!-- By default the heartbeat agent kills the processes that use the file system; rgmanager does not. -->
  <run class="ocf" provider="heartbeat" type="Filesystem" replaced-by="fs">
    <map attribute="device" />
    <map attribute="mountpoint" to="directory" />
    <map attribute="fstype" />
    <map attribute="options" />
    <map attribute="force_unmount" />
    <fixed parameter="force_unmount" value="false" />
  </run>
  <note>Works like `fs`, but refuses a local file system, `fsck` never runs, and a stop leaves it mounted unless `force_unmount` is set. Quorate does not provide the
    lock manager that GFS2 needs.</note>
  <attribute name="name" is="primary" />
  <attribute name="mountpoint" is="unique required" />
  <attribute name="device" is="unique required" />
  <attribute name="fstype" />
  <attribute name="force_unmount" />
  <attribute name="options" />
  <attribute name="self_fence" handled="if the stop fails, the node is fenced and the service is recovered elsewhere" />
  <attribute name="fsid" handled="inherited by the NFS exports below the file system" />
  <attribute name="nfslock" inherit="service%nfslock" />
  <attribute name="nfsrestart" />
  <attribute name="use_findmnt" no-effect="the kernel's mount table is always read directly" />
  <action name="start" timeout="900s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1m" timeout="40s" />
  <action name="status monitor" depth="10" every="5m" timeout="40s" />
  <action name="status monitor" depth="20" every="10m" timeout="40s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="5s" />
  <child type="fs" start="1" stop="3" />
  <child type="clusterfs" start="1" stop="3" />
  <child type="nfsexport" start="3" stop="1" />
</resource-type>
