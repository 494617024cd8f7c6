<resource-type name="container" references-max="1">
  <summary>A Docker or Podman container.</summary>
  <run class="ocf" provider="quorate" type="container" />
  <tested>Docker 20.10, Podman 4.3</tested>
  <note>See [Containers](daemons.md#containers).</note>
  <attribute name="name" is="primary unique" />
  <attribute name="image" is="required" />
  <attribute name="options" />
  <attribute name="command" />
  <attribute name="engine" default="docker" />
  <action name="start" timeout="300s" />
  <action name="recover" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="10s" timeout="30s" />
</resource-type>
