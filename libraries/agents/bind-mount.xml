<resource-type name="bind-mount">
  <summary>A bind mount of a directory.</summary>
  <run class="ocf" provider="quorate" type="bind-mount" />
  <tested>Linux bind mounts</tested>
  <note>`force_unmount` kills the processes that use `mountpoint`, not those that use `source`.</note>
  <attribute name="name" is="primary unique" />
  <attribute name="mountpoint" is="unique required" />
  <attribute name="source" is="required" />
  <attribute name="force_unmount" />
  <action name="start" timeout="60s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1h" timeout="40s" />
  <action name="meta-data" timeout="5s" />
  <child type="nfsexport" forbidden="yes" />
  <child type="nfsclient" />
</resource-type>
