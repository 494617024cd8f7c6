<resource-type name="postgres-8">
  <summary>A PostgreSQL server with its own configuration.</summary>
  <tested>PostgreSQL 15</tested>
  <note>See [Daemons](daemons.md#the-types-of-rgmanager).</note>
  <run class="ocf" provider="heartbeat" type="pgsql" replaced-by="postgres">
    <map attribute="config_file" to="config" />
    <map attribute="config_file" to="pgdata" part="directory" />
    <map attribute="postmaster_user" to="pgdba" />
    <map attribute="postmaster_options" to="start_opt" unless="-D /var/lib/pgsql/data" />
  </run>
  <attribute name="name" is="primary" />
  <attribute name="config_file" default="/var/lib/pgsql/data/postgresql.conf" />
  <attribute name="postmaster_user" default="postgres" />
  <attribute name="postmaster_options" default="-D /var/lib/pgsql/data" />
  <attribute name="startup_wait" />
  <attribute name="shutdown_wait" />
  <attribute name="service_name" inherit="service%name" />
  <action name="start" timeout="120s" />
  <action name="stop" timeout="120s" />
  <action name="status monitor" every="1m" timeout="30s" />
  <action name="status monitor" depth="10" every="5m" timeout="30s" />
  <action name="meta-data" />
  <action name="validate-all" />
</resource-type>
