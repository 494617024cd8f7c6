<resource-type name="fs" references-max="1">
  <summary>A local file system, mounted on the owner and nowhere else.</summary>
  <!-- By default the heartbeat agent kills all processes that use the file system, also those of other services. -->
  <run class="ocf" provider="heartbeat" type="Filesystem" replaced-by="fs">
    <map attribute="device" />
    <map attribute="mountpoint" to="directory" />
    <map attribute="fstype" />
    <map attribute="options" />
    <map attribute="force_unmount" />
    <fixed parameter="force_unmount" value="false" />
  </run>
  <tested>ext4 on loop devices, tmpfs</tested>
  <note>`device` is a path, `LABEL=label` or `UUID=uuid`. Without `fstype` the type is detected. `fsck -p` runs before the mount with
    `force_fsck`, and for file systems without a journal. Quota options enable quotas if the package `quota` is installed.</note>
  <note>The nodes add `noauto` to its entries in `/etc/fstab`.</note>
  <note>Check depth 10 reads the directory and the device, and depth 20 writes a file. A full file system passes. With `quick_status` only
    the mount table is checked.</note>
  <note>A stop also removes bind mounts of the device, and fails if it is busy for 15 s. Processes in the mount point get SIGTERM, and
    SIGKILL after 5 s, unless one belongs to Quorate, another service, a system unit or a container. `force_unmount="1"` spares none, and
    `0` all. With `1`, `nfsrestart` restarts nfsd.</note>
  <attribute name="name" is="primary" />
  <attribute name="mountpoint" is="unique required" />
  <attribute name="device" is="unique required" />
  <attribute name="fstype" />
  <attribute name="force_unmount" />
  <attribute name="quick_status" />
  <attribute name="self_fence" handled="if the stop fails, the node is fenced and the service is recovered elsewhere" />
  <attribute name="nfslock" inherit="nfslock" />
  <attribute name="fsid" handled="inherited by the NFS exports below the file system" />
  <attribute name="force_fsck" />
  <attribute name="options" />
  <attribute name="nfsrestart" />
  <attribute name="use_findmnt" no-effect="the kernel's mount table is always read directly" />
  <action name="start" timeout="900s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1m" timeout="40s" />
  <action name="status monitor" depth="10" every="30s" timeout="40s" />
  <action name="status monitor" depth="20" every="1m" timeout="40s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="5s" />
  <child type="fs" start="1" stop="3" />
  <child type="clusterfs" start="1" stop="3" />
  <child type="nfsexport" start="3" stop="1" />
</resource-type>
