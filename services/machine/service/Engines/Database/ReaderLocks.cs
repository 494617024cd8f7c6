namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Reserves the advisory locks for Quorate's own user. A reader could otherwise hold the evaluation lock.</summary>
internal static class ReaderLocks
{
    /// <summary>Does nothing on a standby, or a second time. If a failover loses the commit, the next refresh repeats it.</summary>
    public const string Statement = $"""
        SET synchronous_commit = local;
        DO $$
        DECLARE lock regprocedure;
        BEGIN
          FOR lock IN SELECT oid FROM pg_proc WHERE NOT pg_is_in_recovery() AND pronamespace = 'pg_catalog'::regnamespace
              AND proname ~ '^pg_(try_)?advisory_' AND has_function_privilege('public', oid, 'execute') LOOP
            EXECUTE format('GRANT EXECUTE ON FUNCTION %s TO {DatabaseAccess.Writer}', lock);
            EXECUTE format('REVOKE EXECUTE ON FUNCTION %s FROM PUBLIC', lock);
          END LOOP;
        END $$
        """;

    public static Task ReserveAsync(LocalMachine machine) =>
        machine.QueryAsync($"{DatabaseAccess.LocalConnection};Database=quorate", Statement);
}
