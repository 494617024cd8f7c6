<resource-type name="systemd">
  <summary>A systemd unit, with the units that are part of it.</summary>
  <run class="systemd" />
  <tested>systemd</tested>
  <note>A start or stop has as long as the unit allows, unless an action sets a timeout. See [Daemons](daemons.md#systemd-units).</note>
  <attribute name="name" is="primary unique" />
  <attribute name="unit" is="unique required" />
  <attribute name="reserved" is="reconfigurable" handled="the nodes disable the unit, and block its start unless they own it" />
  <attribute name="verify" is="reconfigurable" handled="a command that tests the resource on a standby, or none" />
  <attribute name="compare" is="reconfigurable" handled="further paths that must be equal on the nodes" />
  <attribute name="compare_ignore" is="reconfigurable" handled="patterns of what may differ between the nodes" />
  <action name="start" />
  <action name="stop" />
  <action name="status monitor" every="30s" timeout="20s" />
</resource-type>
