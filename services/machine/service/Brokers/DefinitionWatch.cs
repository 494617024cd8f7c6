using System.Text;
using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Gives an independent broker the users, policies, queues and bindings of the others, through the cluster database.</summary>
internal sealed class DefinitionWatch(LocalMachine machine)
{
    /// <summary>An Erlang expression for a text that changes with the definitions, and with each start of the broker.</summary>
    public const string Digest =
        "integer_to_binary(erlang:phash2({os:getpid(), erlang:system_info(creation), rabbit_definitions:all_definitions()}, 1 bsl 32))";

    private const int RefusalsTolerated = 2;

    /// <summary>An export costs a second of processor time, so it waits until changes pause, or this long.</summary>
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(20);

    private readonly RabbitCluster _broker = new(machine);
    private readonly LastComparison _last = new(machine);
    private readonly BrokerListing _digest = new("definitions", Digest, TimeSpan.FromSeconds(2), machine);
    private IReadOnlyList<string> _servers = machine.Cluster.Servers;
    private Marks? _copied;
    private Marks? _seen;
    private Moment _sinceDue = machine.Mark();
    private bool _hasFailed;
    private int _refusals;

    public ServerProblem? Problem { get; private set; }

    public async Task CheckAsync()
    {
        if (!machine.Cluster.HasIndependentBrokers || !machine.State.IsComplete || machine.Store.IsLocked(EngineUnit.Lock))
        {
            return;
        }

        // An export can see a change that is undone before the next digest, so there is also one in each hour.
        DateTimeOffset time = machine.Host.Time.GetUtcNow();
        Marks now = new(
            machine.Cluster.Revision, _copied is null ? null : await StoredDefinitions.TryReadVersionAsync(machine) ?? _copied.Stored,
            await _digest.ReadAsync() is { } digest ? $"{digest} {time.Hour}" : $"{time.Minute}");
        bool isDue = now != _copied && ((now == _seen && !_hasFailed) || _sinceDue.Elapsed > DelayMax);
        (_seen, _sinceDue) = (now, isDue || now == _copied ? machine.Mark() : _sinceDue);
        if (isDue)
        {
            now = now with { Stored = now.Stored ?? await StoredDefinitions.TryReadVersionAsync(machine) };
            _hasFailed = true;
            _hasFailed = !await TryCopyAsync();
            _copied = _hasFailed ? _copied : now;
        }
    }

    /// <summary>False if the broker is down or has lost its data.</summary>
    public async Task<bool> TryCopyAsync()
    {
        StoredDefinitions database = await StoredDefinitions.OpenAsync(machine);
        string run = await _last.ReadRunAsync();
        if (await machine.Units.ShowAsync(EngineUnit.Broker.Name) != "active" || await _broker.TryExportAsync() is not { } export
            || await _last.ReadRunAsync() != run)
        {
            return false;
        }

        string[] users = [.. EngineApi.Items(export["users"]).Select(user => $"{user["name"]}")];
        if (!users.Any(BrokerAccounts.IsGenerated))
        {
            _last.Forget();
            return false;
        }

        await UpdateMembersAsync(export, users);
        DefinitionCopies copies = new(Definition.Of(export), await database.ReadAsync());
        (string[] toStore, string[] toApply) = copies.Compare(_last.Find(run), machine.Store.IsBrokerStandby());
        Array.ForEach(toStore, key => copies.Stored[key] = copies.Own.GetValueOrDefault(key));
        await database.WriteAsync(toStore, copies.Stored);
        Dictionary<string, Definition> applied = toApply.Length > 0 ? await ApplyAsync(copies, toApply) : [];
        var own = copies.Own.ExceptBy(toApply, entry => entry.Key).Concat(applied.IntersectBy(toApply, entry => entry.Key));
        _last.Save(run, copies with { Own = new(own) });
        (_refusals, Problem) = (0, null);
        return true;
    }

    /// <summary>Machines join and leave through one server, which changes only its own broker.</summary>
    private async Task UpdateMembersAsync(JsonNode export, string[] users)
    {
        ClusterRecord cluster = machine.Cluster;
        await (BrokerUsers.AreIn(export, cluster) ? Task.CompletedTask : BrokerUsers.ImportAsync(cluster, machine));
        await (cluster.Servers.SequenceEqual(_servers) ? Task.CompletedTask : _broker.ReloadCertificateAsync());
        _servers = cluster.Servers;
        foreach (string user in users.Where(user => BrokerAccounts.IsObsolete(cluster, user)))
        {
            await _broker.DeleteUserAsync(user);
        }
    }

    /// <summary>Returns what the broker has afterwards.</summary>
    private async Task<Dictionary<string, Definition>> ApplyAsync(DefinitionCopies copies, string[] keys)
    {
        try
        {
            foreach (Definition obsolete in copies.Obsolete(keys))
            {
                await _broker.RunAsync(obsolete.Deletion);
            }

            JsonObject wanted = Definition.Import(copies.Wanted(keys));
            await (wanted.Count > 0 ? _broker.ImportAsync(Encoding.UTF8.GetBytes(wanted.ToJsonString())) : Task.CompletedTask);
            return Definition.Of(await _broker.TryExportAsync() ?? throw new IOException("RabbitMQ does not export its definitions"));
        }
        catch (SetupException failure)
        {
            Problem = ++_refusals <= RefusalsTolerated ? null : new(
                "definitions", ServerProblem.Warning,
                $"RabbitMQ on {machine.Node} refuses a user, policy or queue of the other brokers: {Failure.Brief(failure)}",
                $"Enable the same plugins on all servers, or remove that object. See on {machine.Node}: journalctl -u quorate-repair");
            throw;
        }
    }

    /// <summary>Values that change with the cluster record, the stored definitions and those of the broker.</summary>
    private sealed record Marks(long Record, string? Stored, string Own);
}
