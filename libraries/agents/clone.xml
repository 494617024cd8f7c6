<resource-type name="clone" references-max="1">
  <summary>A clone: groups resources that run on every eligible node.</summary>
  <run class="group" />
  <note>See [clones](clones.md).</note>
  <attribute name="name" is="primary unique required" />
  <attribute name="domain" is="reconfigurable" />
  <attribute name="where" is="reconfigurable" />
  <attribute name="autostart" is="reconfigurable" default="1" />
  <attribute name="promotable" default="0" />
  <attribute name="notify" />
  <attribute name="primary_domain" is="reconfigurable" />
  <attribute name="primary_where" is="reconfigurable" />
  <attribute name="primary_move_where" is="reconfigurable" />
  <attribute name="recovery" is="reconfigurable" default="restart" />
  <attribute name="depend" />
  <attribute name="depend_mode" default="hard" />
  <attribute name="max_restarts" is="reconfigurable" default="0" />
  <attribute name="restart_expire_time" is="reconfigurable" default="0" />
  <attribute name="on_stop_failure" is="reconfigurable" default="hold" />
  <attribute name="priority" is="reconfigurable" default="0" />
  <attribute name="uses" is="reconfigurable" />
  <action name="start" timeout="5s" />
  <action name="stop" timeout="5s" />
  <action name="reconfig" timeout="5s" />
  <child type="lvm" start="1" stop="9" />
  <child type="fs" start="2" stop="8" />
  <child type="clusterfs" start="3" stop="7" />
  <child type="netfs" start="4" stop="6" />
  <child type="nfsexport" start="5" stop="5" />
  <child type="nfsclient" start="6" stop="4" />
  <child type="ip" start="7" stop="2" />
  <child type="smb" start="8" stop="3" />
  <child type="script" start="9" stop="1" />
</resource-type>
