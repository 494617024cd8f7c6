<resource-type name="oradg">
  <summary>An Oracle Data Guard primary or standby instance.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="quorate" type="oradg" />
  <attribute name="name" is="primary" />
  <attribute name="user" is="required" />
  <attribute name="home" is="required" />
  <attribute name="tns_admin" />
  <attribute name="listeners" />
  <attribute name="lockfile" />
  <attribute name="vhost" />
  <action name="start" timeout="900s" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="1m" timeout="90s" />
</resource-type>
