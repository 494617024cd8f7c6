<resource-type name="db2">
  <summary>An IBM Db2 instance.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="db2" replaced-by="db2">
    <map attribute="instance" />
    <map attribute="dblist" />
    <map attribute="dbpartitionnum" />
  </run>
  <attribute name="instance" is="primary unique required" />
  <attribute name="dblist" />
  <attribute name="dbpartitionnum" default="0" />
  <action name="start stop" timeout="120s" />
  <action name="status monitor" every="20s" timeout="60s" />
  <action name="meta-data validate-all" timeout="5s" />
</resource-type>
