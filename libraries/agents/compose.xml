<resource-type name="compose" references-max="1">
  <summary>A Compose project, on Docker or Podman.</summary>
  <run class="ocf" provider="quorate" type="compose" />
  <tested>Compose 1.29 and 2.26, podman-compose 1.0</tested>
  <note>See [Containers](daemons.md#containers).</note>
  <attribute name="name" is="primary unique" />
  <attribute name="directory" is="required" />
  <attribute name="files" />
  <attribute name="project" />
  <attribute name="engine" default="docker" />
  <action name="start" timeout="300s" />
  <action name="recover" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="10s" timeout="30s" />
</resource-type>
