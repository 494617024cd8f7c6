<resource-type name="drbd" references-max="1">
  <summary>A DRBD device, made primary on the owner.</summary>
  <run class="ocf" provider="quorate" type="drbd" />
  <tested>DRBD 8.4</tested>
  <note>A start promotes the resource, unless the last check found that its disk misses writes. A stop demotes it.</note>
  <attribute name="name" is="primary unique" />
  <attribute name="resource" is="unique required" />
  <action name="start" timeout="20s" />
  <action name="stop" timeout="20s" />
  <action name="status monitor" depth="10" every="60s" timeout="20s" />
  <action name="meta-data" timeout="20s" />
  <action name="verify-all" timeout="20s" />
</resource-type>
