<resource-type name="openldap">
  <summary>An OpenLDAP server with its own configuration.</summary>
  <tested>OpenLDAP 2.5</tested>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="slapd" replaced-by="openldap">
    <map attribute="config_file" to="config" />
    <map attribute="url_list" to="services" />
    <map attribute="slapd_options" to="parameters" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="config_file" default="/etc/openldap/slapd.conf" />
  <attribute name="url_list" default="ldap:///" />
  <attribute name="slapd_options" />
  <attribute name="shutdown_wait" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="60s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1m" timeout="20s" />
  <action name="status monitor" depth="10" every="5m" timeout="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
