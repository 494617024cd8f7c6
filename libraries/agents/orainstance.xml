<resource-type name="orainstance">
  <summary>An Oracle database instance, optionally with listeners.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="oracle" replaced-by="orainstance">
    <map attribute="name" to="sid" />
    <map attribute="home" />
    <map attribute="user" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="user" is="required" />
  <attribute name="home" is="required" />
  <attribute name="tns_admin" />
  <attribute name="listeners" />
  <attribute name="lockfile" />
  <action name="start recover" timeout="900s" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="1m" timeout="90s" />
</resource-type>
