<resource-type name="ASEHAagent">
  <summary>A Sybase ASE database server.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="sybaseASE" replaced-by="ASEHAagent">
    <map attribute="sybase_home" />
    <map attribute="sybase_ase" />
    <map attribute="sybase_ocs" />
    <map attribute="server_name" />
    <map attribute="interfaces_file" />
    <map attribute="sybase_user" />
  </run>
  <attribute name="name" is="primary unique" />
  <attribute name="sybase_home" is="required" />
  <attribute name="sybase_ase" is="required" default="ASE-15_0" />
  <attribute name="sybase_ocs" is="required" default="OCS-15_0" />
  <attribute name="server_name" is="required" />
  <attribute name="login_file" is="required" />
  <attribute name="interfaces_file" is="required" />
  <attribute name="sybase_user" is="required" default="sybase" />
  <attribute name="shutdown_timeout" is="required" default="0" />
  <attribute name="start_timeout" is="required" default="0" />
  <attribute name="deep_probe_timeout" is="required" default="0" />
  <action name="start" timeout="300s" />
  <action name="stop" timeout="300s" />
  <action name="status monitor" every="30s" timeout="100s" />
  <action name="status monitor" depth="10" every="120s" timeout="100s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="5s" />
</resource-type>
