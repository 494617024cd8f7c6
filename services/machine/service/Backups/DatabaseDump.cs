using Npgsql;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Host;

namespace Quorate.Machine.Service.Backups;

/// <summary>Copies the cluster database to a backup and back, with PostgreSQL's own programs.</summary>
internal sealed class DatabaseDump(BackupArchive archive, LocalMachine machine)
{
    /// <summary>A roll must not continue, and the time since the backup is unknown. Older backups lack these tables.</summary>
    internal const string EndWork = """
        DO $$
        BEGIN
            IF to_regclass('scheduler_gap') IS NOT NULL THEN
                UPDATE scheduler_roll SET state = 'Cancelled', version = version + 1 WHERE state IN ('Running', 'Paused');
                INSERT INTO scheduler_gap SELECT MAX(confirmed_at), extract(epoch FROM now()) * 1000 FROM scheduler_confirmation
                HAVING COUNT(*) > 0 ON CONFLICT DO NOTHING;
                UPDATE scheduler_service SET successor = NULL;
            END IF;
        END $$;
        """;

    /// <summary>Removes what only the old processes knew. Every service then counts as new, so a search precedes its start.</summary>
    private const string ForgetRuntime = $"""
        RESET search_path;
        {EndWork}
        TRUNCATE quorum_lease, quorum_fence, quorum_replica_beat, quorum_failsafe_report, quorum_maintenance,
            scheduler_membership, scheduler_inventory, scheduler_confirmation, scheduler_report, scheduler_inspectable, scheduler_problem,
            quorum_outbox, scheduler_outbox;
        DROP TABLE IF EXISTS setup_broker_formation, setup_broker_request;
        UPDATE quorum_state SET is_quorate = 0, is_trusted = 1, membership = NULL, is_maintenance = 0, is_locked = 0, excused = '[]',
            drained = '[]', drain_requests = '[]';
        UPDATE scheduler_operation SET state = 'answered', result = 'Abort', answered_at = requested_at,
            reasons = '["the cluster was restored from a backup"]' WHERE state <> 'answered';
        UPDATE scheduler_service SET owner = NULL, owner_incarnation = NULL, last_owner = NULL, flags = '', restarts = 0, deadline = NULL,
            retry_at = NULL, awaits_transition = 0, held_on = NULL, parked = NULL, version = version + 1, reason = 'restored from a backup',
            since = extract(epoch FROM now()) * 1000, document = replace(document, '\u0000', '\u0020'),
            state = CASE WHEN state IN ('disabled', 'uninitialized') THEN state WHEN state = 'failed' THEN 'disabled' ELSE 'stopped' END;
        UPDATE scheduler_service SET document = jsonb_strip_nulls(jsonb_build_object(
            'name', name, 'state', state, 'epoch', epoch, 'since', now(), 'reason', reason, 'wasEvaluated', state <> 'uninitialized',
            'awaitsOperator', document::jsonb -> 'awaitsOperator', 'isRemoved', document::jsonb -> 'isRemoved',
            'bans', document::jsonb -> 'bans', 'disabledFor', coalesce(document::jsonb ->> 'disabledFor',
                CASE WHEN lower(document::jsonb ->> 'state') = 'failed' THEN 'it had failed at the time of the backup' END)));
        """;

    private bool IsOwn => !machine.Cluster.UsesExistingDatabase;

    public async Task SaveAsync()
    {
        string primary = await FindPrimaryAsync();
        await RunAsync(primary, "pg_dump", "--format=custom", "--file", archive.PathOf(BackupArchive.Dump));
        // Read afterwards, so that it is not older than the dump.
        archive[BackupArchive.Configuration] =
            await machine.QueryAsync(primary, "SELECT text FROM scheduler_configuration ORDER BY version DESC LIMIT 1") is [[string text]]
                ? text : throw new SetupException("the database has no configuration yet");
        string roles = IsOwn ? await RunAsync(primary, "pg_dumpall", "--roles-only") : "";
        archive[BackupArchive.Roles] = string.Join('\n', roles.Split('\n').Where(line => !DefinesGeneratedRole(line)));
    }

    /// <summary>One transaction, so that an interrupted restore leaves the database empty.</summary>
    public async Task RestoreAsync()
    {
        string primary = await Retry.GetAsync<string>("PostgreSQL", async () => await FindPrimaryAsync(), machine);
        if (await machine.QueryAsync(primary, "SELECT to_regclass('quorate_migrations') IS NULL") is [[true]])
        {
            string script = archive.PathOf("restore.sql");
            await RunAsync(primary, "pg_restore",
                ["--file", script, .. MachineLayout.When(!IsOwn, "--no-owner", "--no-acl"), archive.PathOf(BackupArchive.Dump)]);
            await File.AppendAllTextAsync(script, ForgetRuntime, machine.Cancellation);
            await RunAsync(primary, "psql", "--no-psqlrc", "--quiet", "--single-transaction", "--set=ON_ERROR_STOP=1",
                "--file", archive.PathOf(BackupArchive.Roles), "--file", script);
        }
    }

    /// <summary>Fails if the installed programs are too old for the dump.</summary>
    public async Task CheckAsync() => await machine.RunAsync(
        [await FindProgramAsync("pg_restore", null), "--file", "/dev/null", archive.PathOf(BackupArchive.Dump)]);

    private static bool DefinesGeneratedRole(string line) => line.Split(' ', ';') is ["CREATE" or "ALTER", "ROLE", var role, ..]
        && DatabaseAccess.Users.Append("quorate_reader").Contains(role);

    private Task<string> FindPrimaryAsync() => ExistingEngines.FindPrimaryAsync(
        IsOwn ? $"{DatabaseAccess.SuperuserConnection(machine.Cluster, string.Join(',', machine.Cluster.JoinedServers()))};Database=quorate"
        : DatabaseAccess.WriterConnection(machine.Cluster), machine);

    private async Task<string> FindProgramAsync(string name, int? version) =>
        await DatabasePrograms.FindAsync(version, machine) is var (directory, _) ? $"{directory}/{name}"
        : SystemProgram.Find(name)
            ?? throw new SetupException($"{name} is missing; install {Distribution.Of(machine.Host.Read).PostgresClient}");

    /// <summary>A service file keeps the password out of the command line.</summary>
    private async Task<string> RunAsync(string connection, string program, params string[] arguments)
    {
        NpgsqlConnectionStringBuilder given = new(Outbound.WithoutGss(connection));
        Uri? address = Uri.TryCreate($"postgres://{given.Host}", UriKind.Absolute, out Uri? url) && url.Port > 0 ? url : null;
        string mode = $"{given.SslMode}".ToLowerInvariant().Replace("verify", "verify-", StringComparison.Ordinal);
        (string Name, object? Value)[] settings =
        [
            ("host", address?.IdnHost ?? given.Host), ("port", address?.Port ?? given.Port), ("dbname", given.Database),
            ("user", given.Username), ("password", given.Password), ("sslmode", mode), ("sslcert", given.SslCertificate),
            ("sslkey", given.SslKey), ("gssencmode", $"{given.GssEncryptionMode}".ToLowerInvariant()), ("connect_timeout", 10),
            ("sslrootcert", given.RootCertificate ?? (mode.Contains('-') ? Distribution.FindAuthorityBundle(machine.Host.Exists) : null)),
        ];
        archive["service"] =
            "[db]\n" + string.Concat(settings.Where(one => one.Value is not null).Select(one => $"{one.Name}={one.Value}\n"));
        string path = await FindProgramAsync(program, machine.Cluster.PostgresVersion);
        return await machine.RunAsync(["env", $"PGSERVICEFILE={archive.PathOf("service")}", "PGSERVICE=db", path, .. arguments]);
    }
}
