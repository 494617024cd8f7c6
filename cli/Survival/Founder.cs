using System.Text.Json.Nodes;
using Quorate.Cli.Pair;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;
using Quorate.Quorum.Core.Pair;

namespace Quorate.Cli.Survival;

/// <summary>The steps of the server that continues after a <see cref="ForcedStart"/>. Each is safe to repeat.</summary>
internal sealed class Founder(ClusterRecord cluster, ForcedStart start, CancellationToken cancellation)
{
    private static readonly TimeSpan EtcdTimeout = TimeSpan.FromSeconds(5);

    private readonly QuorumRecords _records = new(cluster, cancellation);
    private readonly PatroniCluster _patroni = new(cluster, start.Founder, cancellation);

    private string Node => start.Founder;

    /// <summary>Gives this server an etcd cluster, a primary and a broker of its own.</summary>
    public async Task FoundAsync()
    {
        await using FileStream held = await MachineStore.LockAsync(EngineUnit.Lock, cancellation);
        RepairLog.Write(RepairLog.Warning, $"continuing without {string.Join(" and ", start.Absent)} at an operator's request");
        await QuorumRecords.ForgetPowerDebtsAsync(cancellation);
        await Task.WhenAll(PromoteAsync(), cluster.HasBrokerCluster ? FoundBrokerAsync() : Task.CompletedTask);
        await _records.FenceAsync(start.Absent);
        await _records.TryExcuseAsync(start.Absent);
        await BrokerFormations.Of(cluster, cancellation).ReadAsync(MachineStore.State().BrokerFormation);
        await Daemons.BeginReplicaRestartAsync(cancellation);
        await SystemProgram.RunAsync(["systemctl", "start", "--no-block", "quorate-node"], cancellation);
    }

    /// <summary>Lets quorum form, and then begins an era that is later than any position of the absent machines.</summary>
    /// <remarks>Until then, the survivors can still detect that they acted on commits which this database lacks (rule S14).</remarks>
    public async Task ResumeAsync()
    {
        await Retry.UntilAsync("the quorum replica to upgrade its tables", () => _records.TryExcuseAsync(start.Absent), cancellation);
        await _records.BeginEraAsync(Node, start.Term);
    }

    /// <summary>Patroni keeps a copy of its dynamic configuration beside the data.</summary>
    private static string ReadPatroniSettings()
    {
        JsonObject settings = MachineStore.ReadOrEmpty($"{EngineUnit.Database.Directory}/patroni.dynamic.json") is ['{', .., '}'] saved
            && JsonNode.Parse(saved) is JsonObject { Count: > 0 } parsed
                ? parsed : PatroniSettings.Initial(new(MachineFiles.Lease(MachineStore.ReadOrEmpty)));
        settings.Remove("pause");
        return settings.ToJsonString();
    }

    private async Task PromoteAsync()
    {
        // Without etcd, Patroni would spend its retry timeout on an orderly stop.
        await EngineUnit.Database.KillAsync(cancellation);
        using PairEtcd etcd = new(new(Node, cluster.Servers.First(server => server != Node)), () => EtcdTimeout);
        await etcd.DeleteAsync(cancellation);
        KeyChange keys = KeyChange.Found(PairState.OfMember with { Configuration = ReadPatroniSettings() }, Node);
        await etcd.FoundAsync(start.Term, keys, cancellation);
        await EngineUnit.Database.StartAsync(cancellation);
        await Retry.UntilAsync("PostgreSQL to become the primary", _patroni.TryChangeWriterPasswordAsync, cancellation);
    }

    private async Task FoundBrokerAsync()
    {
        await EngineUnit.Broker.KillAsync(cancellation);
        await EngineUnit.Broker.ClearAsync(cancellation);
        MachineState machine = MachineStore.State();
        MachineStore.Save(machine with { BrokerFormation = Math.Max(machine.BrokerFormation + 1, start.Term) });
        await MachineStore.RegenerateAsync(cancellation);
        await new RabbitCluster(cancellation).FoundAsync(cluster, Node);
    }
}
