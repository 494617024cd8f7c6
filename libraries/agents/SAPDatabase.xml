<resource-type name="SAPDatabase">
  <summary>The database of an SAP system, controlled through the SAP host tools.</summary>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="SAPDatabase" replaced-by="SAPDatabase" />
  <attribute name="SID" is="primary unique required" default="" />
  <attribute name="DIR_EXECUTABLE" default="" />
  <attribute name="DBTYPE" is="required" default="" />
  <attribute name="NETSERVICENAME" default="" />
  <attribute name="DBJ2EE_ONLY" default="false" />
  <attribute name="JAVA_HOME" default="" />
  <attribute name="STRICT_MONITORING" default="false" />
  <attribute name="AUTOMATIC_RECOVER" default="false" />
  <attribute name="DIR_BOOTSTRAP" default="" />
  <attribute name="DIR_SECSTORE" default="" />
  <attribute name="DB_JARS" default="" />
  <attribute name="PRE_START_USEREXIT" default="" />
  <attribute name="POST_START_USEREXIT" default="" />
  <attribute name="PRE_STOP_USEREXIT" default="" />
  <attribute name="POST_STOP_USEREXIT" default="" />
  <action name="start" timeout="1800s" />
  <action name="stop" timeout="1800s" />
  <action name="status monitor" every="120s" timeout="60s" />
  <action name="validate-all" timeout="5s" />
  <action name="meta-data" timeout="5s" />
  <action name="methods" timeout="5s" />
</resource-type>
