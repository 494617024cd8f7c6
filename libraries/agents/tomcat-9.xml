<resource-type name="tomcat-9">
  <summary>A Tomcat 9 servlet container with its own configuration.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="quorate" type="tomcat">
    <fixed parameter="version" value="9" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="config_file" default="/etc/tomcat9/tomcat9.conf" />
  <attribute name="shutdown_wait" default="30" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="120s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="1m" timeout="10s" />
  <action name="status monitor" depth="10" every="5m" timeout="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
