<resource-type name="named">
  <summary>A BIND name server with its own configuration.</summary>
  <tested>BIND 9.18</tested>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="named" replaced-by="named">
    <map attribute="config_file" to="named_config" />
    <map attribute="named_options" to="named_options" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="config_file" default="/etc/named.conf" />
  <attribute name="named_sdb" default="0" no-effect="BIND no longer has a separate server for database back ends" />
  <attribute name="named_working_dir" default="/var/named" />
  <attribute name="named_options" />
  <attribute name="update_source" />
  <attribute name="shutdown_wait" default="5" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="60s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1m" timeout="30s" />
  <action name="status monitor" depth="10" every="5m" timeout="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
