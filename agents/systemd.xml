<resource-type name="systemd">
  <summary>A systemd unit. Leave it disabled at boot: only the cluster may start it.</summary>
  <run class="systemd" />
  <tested>systemd</tested>
  <attribute name="name" is="primary unique" />
  <attribute name="unit" is="unique required" />
  <action name="start" timeout="100s" />
  <action name="stop" timeout="100s" />
  <action name="status monitor" every="30s" timeout="20s" />
</resource-type>
