namespace Quorate.Machine.Service.Engines.Database;

/// <summary>This server's PostgreSQL, under Patroni.</summary>
internal sealed class DatabaseEngine(LocalMachine machine) : IEngine
{
    private readonly PatroniCluster _patroni = new(machine);

    public EngineUnit Unit => EngineUnit.Database;

    public IEngineRepair CreateRepair() => new DatabaseRepair(machine);

    public async Task JoinAsync(string? sponsor)
    {
        if (!machine.Host.Exists(EngineFiles.ProgramsLink))
        {
            await DatabasePrograms.SelectAsync(await DatabasePrograms.RequireAsync(machine.Cluster.PostgresVersion, machine), machine);
        }

        await machine.Units.EnableAsync(Unit.Name);
        await (sponsor is null ? Retry.DoAsync("PostgreSQL to start", CreateDatabaseAsync, machine)
            : Retry.UntilAsync("PostgreSQL to replicate", _patroni.TryRequireStandbyAsync, machine));
    }

    /// <summary>Patroni reads the address of etcd only at its start.</summary>
    public async Task AdaptAsync()
    {
        await Unit.RestartAsync(machine);
        await Retry.UntilAsync(Unit.Title, () => CreateRepair().WorksAsync(machine.Node), machine);
    }

    public Task ReloadCertificateAsync() => machine.Units.ReloadAsync(Unit.Name);

    public Task HandOverAsync() => new PrimaryHandOver(machine).MoveAsync([], isStopping: true);

    /// <summary>Patroni forgets a member when its key expires.</summary>
    public Task ForgetAsync(string node) => Task.CompletedTask;

    private async Task CreateDatabaseAsync()
    {
        const string Writer = DatabaseAccess.Writer;
        await _patroni.CallAsync(HttpMethod.Get, "primary");
        string connection = DatabaseAccess.SuperuserConnection(machine.Cluster, machine.Node) + ";Command Timeout=30";
        object?[][] existing =
            await machine.QueryAsync(connection, "SELECT rolname::text FROM pg_roles UNION SELECT datname::text FROM pg_database");

        // CREATE ROLE takes no parameters. The password consists of hexadecimal digits.
        (string? Name, string Statement)[] wanted =
        [
            ("quorate_reader", "CREATE ROLE quorate_reader NOLOGIN"),
            (Writer, $"CREATE ROLE {Writer} LOGIN PASSWORD '{DatabaseAccess.Password(machine.Cluster, Writer)}'"),
            ("quorate", $"CREATE DATABASE quorate OWNER {Writer}"),
            (null, "REVOKE ALL ON DATABASE quorate FROM PUBLIC; GRANT CONNECT ON DATABASE quorate TO quorate_reader"),
        ];
        foreach ((_, string statement) in wanted.Where(entry => !existing.Any(row => Equals(row[0], entry.Name))))
        {
            await machine.QueryAsync(connection, statement);
        }

        await ReaderRestrictions.ApplyAsync(machine);
    }
}
