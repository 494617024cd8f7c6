<resource-type name="mysql">
  <summary>A MySQL server with its own configuration.</summary>
  <tested>MariaDB 10.11</tested>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="mysql" replaced-by="mysql">
    <map attribute="config_file" to="config" />
    <map attribute="mysqld_options" to="additional_parameters" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="config_file" default="/etc/my.cnf" />
  <attribute name="listen_address" />
  <attribute name="mysqld_options" />
  <attribute name="startup_wait" default="30" />
  <attribute name="shutdown_wait" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="120s" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="1m" timeout="30s" />
  <action name="status monitor" depth="10" every="5m" timeout="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
