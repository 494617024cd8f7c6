-- The user of the published port. It reads the views, and cannot take the schedulers' locks. This file can be run again.
\set ON_ERROR_STOP on
\connect quorate
\set password `cat /run/secrets/database.observer`
SELECT 'CREATE ROLE observer IN ROLE quorate_reader' WHERE to_regrole('observer') IS NULL \gexec
ALTER ROLE observer LOGIN CONNECTION LIMIT 20 PASSWORD :'password';
ALTER ROLE observer SET statement_timeout = '10s';
ALTER ROLE observer SET idle_in_transaction_session_timeout = '10s';
SELECT format('GRANT EXECUTE ON FUNCTION %1$s TO quorate_writer; REVOKE EXECUTE ON FUNCTION %1$s FROM PUBLIC', oid::regprocedure)
FROM pg_proc WHERE pronamespace = 'pg_catalog'::regnamespace AND proname ~ '^pg_(try_)?advisory_' \gexec
