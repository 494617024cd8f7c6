<resource-type name="script">
  <summary>An init script with the actions start, stop and status, and LSB exit codes.</summary>
  <run class="lsb" />
  <attribute name="name" is="primary unique" />
  <attribute name="file" is="unique required" />
  <attribute name="service_name" inherit="service%name" />
  <attribute name="verify" is="reconfigurable" handled="a command that tests the resource on a standby, or none" />
  <attribute name="compare" is="reconfigurable" handled="further paths that must be equal on the nodes" />
  <attribute name="compare_ignore" is="reconfigurable" handled="patterns of what may differ between the nodes" />
  <action name="start" timeout="5m" />
  <action name="stop" timeout="5m" />
  <action name="status monitor" every="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
