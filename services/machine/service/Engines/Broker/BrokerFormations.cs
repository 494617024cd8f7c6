using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Stores the formations in the cluster database, whose primary key decides between concurrent attempts.</summary>
internal sealed class BrokerFormations(string connectionString, LocalMachine machine)
{
    private const string Tables = """
        CREATE TABLE IF NOT EXISTS setup_broker_formation (number bigint PRIMARY KEY, founder text NOT NULL);
        CREATE TABLE IF NOT EXISTS setup_broker_request (
            server text PRIMARY KEY, number bigint NOT NULL, version integer NOT NULL, requested_at timestamptz NOT NULL)
        """;

    private const string Insert = "INSERT INTO setup_broker_formation VALUES (@Number, @Founder) ON CONFLICT DO NOTHING";

    public static BrokerFormations Of(LocalMachine machine) => new(DatabaseAccess.WriterConnection(machine.Cluster), machine);

    /// <param name="own">This server's formation. It is stored again if a restore of the database has lost it.</param>
    public async Task<BrokerFormation> ReadAsync(long own)
    {
        string primary = await ExistingEngines.FindPrimaryAsync(connectionString, machine);
        BrokerFormation stored = await LatestAsync(primary, null);
        return stored.Number >= own ? stored : await LatestAsync(primary, new(own, ""));
    }

    /// <summary>
    /// Records that no broker works for a server, and begins a formation if a majority has said so in the last half minute.
    /// </summary>
    public async Task<BrokerFormation> RequestAsync(BrokerFormation current, string server, int version, string[] servers)
    {
        string primary = await ExistingEngines.FindPrimaryAsync(connectionString, machine);
        await machine.QueryAsync(primary, $"""
            {Tables};
            INSERT INTO setup_broker_request VALUES (@server, @number, @version, now())
            ON CONFLICT (server) DO UPDATE SET number = @number, version = @version, requested_at = now()
            """, ("server", server), ("number", current.Number), ("version", version));
        object?[][] rows = await machine.QueryAsync(primary, """
            SELECT server, version FROM setup_broker_request WHERE number = @number AND requested_at > now() - interval '30 seconds'
            """, ("number", current.Number));
        (string, int)[] requests = [.. rows.Where(row => servers.Contains($"{row[0]}")).Select(row => ($"{row[0]}", (int?)row[1] ?? 0))];
        return await LatestAsync(primary, current.Next(requests, servers.Length));
    }

    private async Task<BrokerFormation> LatestAsync(string primary, BrokerFormation? proposed)
    {
        await (proposed is null ? Task.CompletedTask
            : machine.QueryAsync(primary, $"{Tables}; {Insert}", ("Number", proposed.Number), ("Founder", proposed.Founder)));
        return await machine.QueryAsync(primary, "SELECT to_regclass('setup_broker_formation') IS NOT NULL") is [[true]]
            && await machine.QueryAsync(primary, "SELECT number, founder FROM setup_broker_formation ORDER BY number DESC LIMIT 1")
                is [[long number, string founder]] ? new(number, founder) : new(0, "");
    }
}
