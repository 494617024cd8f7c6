<resource-type name="lsb">
  <summary>An init script that follows the LSB, named by its file.</summary>
  <run class="lsb" />
  <attribute name="name" is="primary unique" />
  <attribute name="file" is="unique required" />
  <action name="start" timeout="60s" />
  <action name="stop" timeout="60s" />
  <action name="status monitor" every="30s" timeout="20s" />
</resource-type>
