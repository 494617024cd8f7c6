-- Keeps SQL readers from harming the cluster. A superuser runs it in the cluster's database, on a server that has no other purpose.
-- It does nothing on a standby, and can be run again.
SET synchronous_commit = local;
DO $do$
DECLARE
  reserved regprocedure;
  other name;
BEGIN
  IF pg_is_in_recovery() THEN
    RETURN;
  END IF;

  -- With these, any role could hold the schedulers' locks, or fill the disk with large objects or WAL.
  FOR reserved IN SELECT oid FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace
      AND proname ~ '^(pg_(try_)?advisory_|lo_creat|lo_from_bytea$|pg_logical_emit_message$)'
      AND has_function_privilege('public', oid, 'execute') LOOP
    EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO %s', reserved,
      (SELECT datdba::regrole FROM pg_database WHERE datname = current_database()));
    EXECUTE format('REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC', reserved);
  END LOOP;

  -- A reader could do the same in the server's other databases.
  FOR other IN SELECT datname FROM pg_database
      WHERE datname IN ('postgres', 'template1') AND has_database_privilege('public', oid, 'connect') LOOP
    EXECUTE format('REVOKE ALL ON DATABASE %1$I FROM PUBLIC; GRANT CONNECT ON DATABASE %1$I TO pg_monitor', other);
  END LOOP;

  -- The schedulers call this every few seconds, because a role inherits no limits from its group, and can change its own timeouts.
  -- It returns whether there are readers. In pg_catalog and without grants, it is no part of a dump. Anybody may safely call it.
  CREATE OR REPLACE FUNCTION pg_catalog.quorate_limit_readers() RETURNS boolean
  LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET lock_timeout = '1s' AS $function$
  DECLARE
    readers oid[] := ARRAY(
      SELECT oid FROM pg_roles WHERE rolcanlogin AND pg_has_role(oid, to_regrole('quorate_reader'), 'member')
        AND NOT pg_has_role(oid, (SELECT datdba FROM pg_database WHERE datname = current_database()), 'member'));
    harmful record;
    change text;
  BEGIN
    -- A session that does not read its notifications keeps the server from deleting any.
    FOR harmful IN SELECT pid, usename FROM pg_stat_activity
    WHERE usesysid = ANY (readers) AND (
      COALESCE(xact_start, CASE wait_event WHEN 'ClientWrite' THEN state_change END) < now() - interval '1 minute'
      OR xact_start < now() - interval '1 second'
        AND pid IN (SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity WHERE wait_event_type = 'Lock'))
    LOOP
      RAISE LOG 'ending a session of the reader %, whose transaction has lasted for a minute or blocks another', harmful.usename;
      PERFORM pg_terminate_backend(harmful.pid);
    END LOOP;

    FOR change IN
      SELECT format('ALTER ROLE %I CONNECTION LIMIT 20', rolname) FROM pg_roles WHERE oid = ANY (readers) AND rolconnlimit < 0
      UNION ALL
      SELECT format('ALTER ROLE %I SET temp_file_limit = %L', rolname, '256MB') FROM pg_roles
      WHERE oid = ANY (readers) AND NOT EXISTS (SELECT FROM unnest(rolconfig) AS setting WHERE setting ^@ 'temp_file_limit=')
    LOOP
      -- Two schedulers cannot alter a role at once.
      EXIT WHEN NOT pg_try_advisory_xact_lock('pg_authid'::regclass::integer, 0);
      EXECUTE change;
    END LOOP;
    RETURN cardinality(readers) > 0;
  END $function$;
END $do$;
