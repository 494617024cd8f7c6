using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Administers the private RabbitMQ cluster through one broker.</summary>
/// <param name="server">The broker's server; null for this one.</param>
internal sealed class RabbitCluster(LocalMachine machine, string? server = null)
{
    public const string Control = "/opt/quorate/quorate-rabbitmqctl";

    private const int AttemptsMax = 3;

    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);

    /// <summary>The installed major version, from the name of the directory with its programs; 0 if that has none.</summary>
    public static int InstalledVersion()
    {
        string? directory =
            File.Exists(EngineFiles.BrokerProgram)
                ? Path.GetDirectoryName(File.ResolveLinkTarget(EngineFiles.BrokerProgram, returnFinalTarget: true)?.FullName) : null;
        return int.TryParse(
            directory?.Split("rabbitmq_server-")[^1].Split('.')[0], CultureInfo.InvariantCulture, out int major) ? major : 0;
    }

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

    /// <summary>Takes this server's broker out of its cluster, as far as that works. Its data is then useless.</summary>
    public async Task TryLeaveAsync(string node)
    {
        foreach (string[] command in (string[][])[["queues", "shrink", EngineFiles.BrokerName(node)], ["stop_app"], ["reset"]])
        {
            await machine.TryRunAsync([Control, .. command], TimeMax);
        }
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
