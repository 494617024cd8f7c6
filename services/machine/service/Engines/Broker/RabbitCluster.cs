using System.Text.Json.Nodes;
using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Administers the private RabbitMQ cluster through one broker.</summary>
/// <param name="server">The broker's server; null for this one.</param>
internal sealed class RabbitCluster(LocalMachine machine, string? server = null)
{
    public const string Control = "/opt/quorate/quorate-rabbitmqctl";

    private const int AttemptsMax = 3;

    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);

    /// <summary>Starts this server's broker, and joins that of the sponsor if there is one.</summary>
    public async Task StartAsync(string node, string? sponsor)
    {
        await machine.Units.EnableAsync("quorate-rabbitmq");
        if (sponsor is null)
        {
            await DeleteUserAsync("guest");
            return;
        }

        // An interrupted join can have left the application stopped.
        await RunAsync("start_app");
        if (!await HasMemberAsync(sponsor))
        {
            await JoinAsync(sponsor);
        }

        await Retry.UntilAsync(
            "RabbitMQ to replicate the queues", async () => await TryGrowAsync(node) is { } failed ? throw new IOException(failed) : true,
            machine, TimeMax);
    }

    /// <summary>Starts this server's broker without data as a cluster of its own, with all users.</summary>
    public async Task FoundAsync()
    {
        await StartAsync(machine.Node, sponsor: null);

        // Quorate's users come last: without them the broker counts as empty, so an interrupted founding is repeated.
        await OperatorDefinitions.RestoreAsync(machine);
        await BrokerUsers.ImportAsync(machine.Cluster, machine);
    }

    /// <summary>Takes this server's broker out of its cluster, which erases its data. False if it is the only member.</summary>
    /// <exception cref="SetupException">It is not certain that the other brokers have the queues.</exception>
    public async Task<bool> LeaveUnlessLastAsync(string node)
    {
        if (await BrokerInspector.ReadAsync(machine) is not { } seen)
        {
            // An interrupted attempt can have left the broker or its application stopped.
            await machine.Units.StartAsync(EngineUnit.Broker.Name, TimeMax);
            await RunAsync("start_app");
            seen = await BrokerInspector.RequireAsync(machine);
        }

        if (seen.Members == 1)
        {
            return false;
        }

        SetupException Refusal(string reason) => new($"RabbitMQ on {node} stays in its cluster, because {reason}") { IsTransient = true };
        if (seen.Running < seen.Members)
        {
            throw Refusal("another member is down; see quorate-rabbitmqctl cluster_status");
        }

        // This succeeds even if it fails for a queue.
        await RunAsync("queues", "shrink", EngineFiles.BrokerName(node));
        BrokerInspection shrunk = await BrokerInspector.RequireAsync(machine);
        if (shrunk.Queues.FirstOrDefault(queue => queue is { IsMember: true, IsTemporary: false }) is { } kept)
        {
            throw Refusal($"queue {kept.Name} needs its replica; add another with quorate-rabbitmqctl queues grow, or delete the queue");
        }

        await RunAsync("stop_app");
        await RunAsync("reset");
        return true;
    }

    /// <summary>Makes a running broker without data a member of the sponsor's cluster.</summary>
    public async Task JoinAsync(string sponsor)
    {
        await RunAsync("stop_app");
        await RunAsync("join_cluster", EngineFiles.BrokerName(sponsor));
        await RunAsync("start_app");
    }

    /// <summary>Gives a broker a replica of each quorum queue, which it does not get by itself. Returns the errors, if any.</summary>
    public async Task<string?> TryGrowAsync(string node) =>
        await RunAsync("queues", "grow", EngineFiles.BrokerName(node), "all", "--errors-only") is var failed
            && failed.Contains("error", StringComparison.Ordinal)
            ? failed : null;

    public Task DiscardQueueAsync(string queue) => machine.TryRunAsync([Control, "delete_queue", "--", queue], TimeMax);

    /// <summary>Null if the broker is unavailable.</summary>
    public async Task<JsonNode?> TryExportAsync() =>
        await machine.TryRunAsync(["nice", Control, "export_definitions", "-", "--silent"], TimeMax) is { } text
            ? JsonNode.Parse(text) : null;

    /// <summary>Removes a stopped broker and its queue replicas.</summary>
    public async Task RemoveAsync(string node)
    {
        if (await HasMemberAsync(node))
        {
            await RunAsync("queues", "shrink", EngineFiles.BrokerName(node));
            await RunAsync("forget_cluster_node", EngineFiles.BrokerName(node));
        }
    }

    public async Task DeleteUserAsync(string user)
    {
        if ((await RunAsync("list_users")).Split('\n').Any(line => line.Split('\t')[0] == user))
        {
            await RunAsync("delete_user", user);
        }
    }

    /// <summary>RabbitMQ 4.0 starts this command with -noinput, and then waits for its input forever. The last such flag counts.</summary>
    public static string[] ImportCommand(params string[] control) => ["env", "ERL_ZFLAGS=-noshell", .. control, "import_definitions"];

    public Task ImportAsync(byte[] definitions) => RepeatAsync(ImportCommand(Control), definitions);

    /// <summary>Only shortens the wait: Erlang checks its cached certificate files every two minutes.</summary>
    public Task ReloadCertificateAsync() => RunAsync("eval", "ssl:clear_pem_cache().").OrNullAsync();

    private async Task<bool> HasMemberAsync(string node) =>
        EngineApi.Items(JsonNode.Parse(await RunAsync("cluster_status", "--formatter", "json"))?["disk_nodes"])
            .Any(name => (string?)name == EngineFiles.BrokerName(node));

    public Task<string> RunAsync(params string[] arguments) =>
        RepeatAsync(
            [
                Control, .. arguments.TakeWhile(word => word != "--"),
                .. server is null ? [] : (string[])["--node", EngineFiles.BrokerName(server)], "--silent",
                .. arguments.SkipWhile(word => word != "--"),
            ], null);

    // The broker allows 2 s for a connection (net_setuptime), which its tools can miss on a busy machine.
    private async Task<string> RepeatAsync(string[] command, byte[]? input, int attemptsLeft = AttemptsMax)
    {
        try
        {
            return await machine.Host.RunAsync(command, TimeMax, input, machine.Cancellation);
        }
        catch (Exception failure) when (attemptsLeft > 1 && failure is IOException or SetupException { IsTransient: true })
        {
            return await RepeatAsync(command, input, attemptsLeft - 1);
        }
    }
}
