<resource-type name="ocf" accepts-any-attribute="yes">
  <summary>Any OCF agent: agent="provider:Type" names it, every other attribute is passed as a parameter.</summary>
  <run class="ocf" agent-from="agent" />
  <tested>the agents of nginx, PostgreSQL, Redis, MariaDB and DRBD</tested>
  <attribute name="name" is="primary unique" />
  <attribute name="agent" is="required" />
  <action name="start" timeout="90s" />
  <action name="stop" timeout="90s" />
  <action name="status monitor" every="20s" timeout="30s" />
  <action name="meta-data" timeout="5s" />
  <action name="validate-all" timeout="20s" />
</resource-type>
