<resource-type name="check">
  <summary>An HTTP request, a TCP connection or a command that shows whether the service responds.</summary>
  <run class="group" />
  <tested>nginx 1.22</tested>
  <note>See [Checks](recovery.md#request-checks).</note>
  <attribute name="name" is="primary unique" />
  <attribute name="http" is="reconfigurable" />
  <attribute name="tcp" is="reconfigurable" />
  <attribute name="command" is="reconfigurable" />
  <attribute name="host" is="reconfigurable" />
  <attribute name="status" is="reconfigurable" />
  <attribute name="contains" is="reconfigurable" />
  <attribute name="interval" is="reconfigurable" default="10s" />
  <attribute name="timeout" is="reconfigurable" default="5s" />
  <attribute name="start_period" is="reconfigurable" default="30s" />
  <attribute name="failures" is="reconfigurable" default="3" />
</resource-type>
