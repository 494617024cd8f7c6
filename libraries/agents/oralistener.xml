<resource-type name="oralistener">
  <summary>An Oracle listener.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="oralsnr" replaced-by="oralistener">
    <map attribute="name" to="listener" />
    <map attribute="home" />
    <map attribute="user" />
    <map attribute="tns_admin" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="user" is="required" />
  <attribute name="home" is="required" />
  <attribute name="tns_admin" />
  <action name="start recover" timeout="120s" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="5m" timeout="90s" />
</resource-type>
