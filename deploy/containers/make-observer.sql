-- The user of the published port. It reads the views, and cannot take the schedulers' locks. This file can be run again.
\set ON_ERROR_STOP on
\connect quorate
\set password `cat /run/secrets/database.observer`
SELECT 'CREATE ROLE observer IN ROLE quorate_reader' WHERE to_regrole('observer') IS NULL \gexec
ALTER ROLE observer LOGIN CONNECTION LIMIT 20 PASSWORD :'password';
ALTER ROLE observer SET statement_timeout = '10s';
ALTER ROLE observer SET idle_in_transaction_session_timeout = '10s';
\i /restrict-readers.sql
