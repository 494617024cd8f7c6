<resource-type name="oracledb" references-max="1">
  <summary>An Oracle database with its listener.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="oracle" replaced-by="oracledb">
    <map attribute="name" to="sid" />
    <map attribute="home" />
    <map attribute="user" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="listener_name" is="unique" />
  <attribute name="user" is="required" />
  <attribute name="home" is="required" />
  <attribute name="type" />
  <attribute name="tns_admin" />
  <attribute name="lockfile" />
  <attribute name="vhost" is="unique" />
  <action name="start" timeout="900s" />
  <action name="stop" timeout="120s" />
  <action name="recover" timeout="990s" />
  <action name="status monitor" timeout="30s" />
  <action name="status monitor" depth="10" every="30s" timeout="30s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="5s" />
</resource-type>
