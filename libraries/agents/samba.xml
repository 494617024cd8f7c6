<resource-type name="samba">
  <summary>A Samba server with its own configuration.</summary>
  <tested>Samba 4.17</tested>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="quorate" type="samba" />
  <attribute name="name" is="primary unique" />
  <attribute name="config_file" default="/etc/samba/smb.conf" />
  <attribute name="smbd_options" />
  <attribute name="nmbd_options" />
  <attribute name="shutdown_wait" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="60s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
