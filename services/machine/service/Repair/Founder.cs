using System.Text.Json.Nodes;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Repair;

/// <summary>The steps of the server that continues after a <see cref="ForcedStart"/>. Each is safe to repeat.</summary>
internal sealed class Founder(ForcedStart start, LocalMachine machine)
{
    private static readonly TimeSpan EtcdTimeout = TimeSpan.FromSeconds(5);

    private readonly QuorumRecords _records = new(machine);

    /// <summary>Gives this server an etcd cluster, a primary and a broker of its own.</summary>
    public async Task FoundAsync()
    {
        using IDisposable held = await machine.Store.LockAsync(EngineUnit.Lock);
        machine.Host.Log(LogEvent.StartAlone, $"continuing without {string.Join(" and ", start.Absent)} at an operator's request");
        await QuorumRecords.ForgetPowerDebtsAsync(machine);
        await Task.WhenAll(PromoteAsync(), machine.Cluster.HasBrokerCluster ? FoundBrokerAsync() : Task.CompletedTask);
        await _records.FenceAsync(start.Absent);
        await _records.TryExcuseAsync(start.Absent);
        await BrokerFormations.Of(machine).ReadAsync(machine.State.BrokerFormation);
        await Daemons.BeginReplicaRestartAsync(machine);
        await machine.Units.BeginStartAsync("quorate-node");
    }

    /// <summary>Lets quorum form, and then begins an era that is later than any position of the absent machines.</summary>
    /// <remarks>Until then, the survivors can still detect that they acted on commits which this database lacks (rule S14).</remarks>
    public async Task ResumeAsync()
    {
        await Retry.UntilAsync("the quorum replica to upgrade its tables", () => _records.TryExcuseAsync(start.Absent), machine);
        await _records.BeginEraAsync(machine.Node, start.Term);
    }

    /// <summary>Patroni keeps a copy of its dynamic configuration beside the data.</summary>
    private string ReadPatroniSettings()
    {
        JsonObject settings = machine.Host.Read(EngineFiles.DynamicFile) is ['{', .., '}'] saved
            && JsonNode.Parse(saved) is JsonObject { Count: > 0 } parsed
                ? parsed : PatroniSettings.Initial(new(machine.Lease));
        settings.Remove("pause");
        return settings.ToJsonString();
    }

    private async Task PromoteAsync()
    {
        // Without etcd, Patroni would spend its retry timeout on an orderly stop.
        await EngineUnit.Database.KillAsync(machine);
        EtcdEngine etcd = new(machine);
        await etcd.DeleteAsync();
        KeyChange keys = KeyChange.Found(PairState.OfMember with { Configuration = ReadPatroniSettings() }, machine.Node);
        await etcd.FoundAsync(start.Term, keys, EtcdTimeout);
        await EngineUnit.Database.StartAsync(machine);
        await Retry.DoAsync("PostgreSQL to become the primary", new PatroniCluster(machine).ChangeWriterPasswordAsync, machine);
    }

    private async Task FoundBrokerAsync()
    {
        await EngineUnit.Broker.KillAsync(machine);
        await EngineUnit.Broker.ClearAsync(machine);
        await new BrokerEngine(machine).EnterAsync(Math.Max(machine.State.BrokerFormation + 1, start.Term));
        await new RabbitCluster(machine).FoundAsync();
    }
}
