<resource-type name="SAPInstance">
  <summary>One instance of an SAP system.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="SAPInstance" replaced-by="SAPInstance" />
  <attribute name="InstanceName" is="primary unique required" default="" />
  <attribute name="DIR_EXECUTABLE" default="" />
  <attribute name="DIR_PROFILE" default="" />
  <attribute name="START_PROFILE" default="" />
  <attribute name="START_WAITTIME" default="3600" />
  <attribute name="AUTOMATIC_RECOVER" default="false" />
  <attribute name="PRE_START_USEREXIT" default="" />
  <attribute name="POST_START_USEREXIT" default="" />
  <attribute name="PRE_STOP_USEREXIT" default="" />
  <attribute name="POST_STOP_USEREXIT" default="" />
  <action name="start" timeout="180s" />
  <action name="stop" timeout="240s" />
  <action name="status monitor" every="120s" timeout="60s" />
  <action name="validate-all" timeout="5s" />
  <action name="meta-data" timeout="5s" />
  <action name="methods" timeout="5s" />
</resource-type>
