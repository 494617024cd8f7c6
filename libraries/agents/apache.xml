<resource-type name="apache">
  <summary>An Apache HTTP server with its own configuration.</summary>
  <tested>Apache 2.4</tested>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="apache" replaced-by="apache">
    <join first="server_root" with="/" rest="config_file" to="configfile" />
    <map attribute="httpd_options" to="options" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="httpd" />
  <attribute name="server_root" default="/etc/httpd" />
  <attribute name="config_file" default="conf/httpd.conf" />
  <attribute name="httpd_options" />
  <attribute name="shutdown_wait" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="40s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1m" timeout="20s" />
  <action name="status monitor" depth="10" every="5m" timeout="30s" />
  <action name="meta-data" timeout="1s" />
  <action name="validate-all" timeout="1s" />
</resource-type>
