<resource-type name="smb">
  <summary>A Samba server, the older type.</summary>
  <tested>Samba 4.17</tested>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="quorate" type="smb" />
  <attribute name="name" is="primary unique" />
  <attribute name="workgroup" default="LINUXCLUSTER" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="60s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
