using System.Globalization;
using System.Text.Json.Nodes;
using Quorate.Cli.Broker;
using Quorate.Cli.Repair;

namespace Quorate.Cli.Setup;

/// <summary>Administers the private RabbitMQ cluster through one broker.</summary>
/// <param name="cancellation">Ends every command.</param>
/// <param name="server">The broker's server; null for this one.</param>
internal sealed class RabbitCluster(CancellationToken cancellation, string? server = null)
{
    public const string Control = "/opt/quorate/quorate-rabbitmqctl";
    public const string Server = "/usr/lib/rabbitmq/bin/rabbitmq-server";

    private const int AttemptsMax = 3;

    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(2);

    public static string NameOf(string node) => $"quorate@{node}";

    /// <summary>The installed major version, from the name of the directory with its programs; 0 if that has none.</summary>
    public static int InstalledVersion()
    {
        string? directory =
            File.Exists(Server) ? Path.GetDirectoryName(File.ResolveLinkTarget(Server, returnFinalTarget: true)?.FullName) : null;
        return int.TryParse(
            directory?.Split("rabbitmq_server-")[^1].Split('.')[0], CultureInfo.InvariantCulture, out int major) ? major : 0;
    }

    /// <summary>Starts this server's broker, and joins that of the sponsor if there is one.</summary>
    public async Task StartAsync(string node, string? sponsor)
    {
        await SystemProgram.EnableAsync(["quorate-rabbitmq"], cancellation);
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
            cancellation, TimeMax);
    }

    /// <summary>Starts this server's broker without data as a cluster of its own, with all users.</summary>
    public async Task FoundAsync(ClusterRecord cluster, string node)
    {
        await StartAsync(node, sponsor: null);

        // Quorate's users come last: without them the broker counts as empty, so an interrupted founding is repeated.
        await OperatorDefinitions.RestoreAsync(this);
        await BrokerAccounts.ImportAsync(cluster, cancellation);
    }

    /// <summary>Takes this server's broker out of its cluster, as far as that works. Its data is then useless.</summary>
    public async Task TryLeaveAsync(string node)
    {
        foreach (string[] command in (string[][])[["queues", "shrink", NameOf(node)], ["stop_app"], ["reset"]])
        {
            await SystemProgram.TryRunAsync([Control, .. command], cancellation, TimeMax);
        }
    }

    /// <summary>Makes a running broker without data a member of the sponsor's cluster.</summary>
    public async Task JoinAsync(string sponsor)
    {
        await RunAsync("stop_app");
        await RunAsync("join_cluster", NameOf(sponsor));
        await RunAsync("start_app");
    }

    /// <summary>Gives a broker a replica of each quorum queue, which it does not get by itself. Returns the errors, if any.</summary>
    public async Task<string?> TryGrowAsync(string node) =>
        await RunAsync("queues", "grow", NameOf(node), "all", "--errors-only") is var failed
            && failed.Contains("error", StringComparison.Ordinal)
            ? failed : null;

    public Task DiscardQueueAsync(string queue) => SystemProgram.TryRunAsync([Control, "delete_queue", "--", queue], cancellation, TimeMax);

    /// <summary>Null if the broker is unavailable.</summary>
    public async Task<JsonNode?> TryExportAsync() =>
        await SystemProgram.TryRunAsync([Control, "export_definitions", "-", "--silent"], cancellation, TimeMax) is { } text
            ? JsonNode.Parse(text) : null;

    /// <summary>Removes a stopped broker and its queue replicas.</summary>
    public async Task RemoveAsync(string node)
    {
        if (await HasMemberAsync(node))
        {
            await RunAsync("queues", "shrink", NameOf(node));
            await RunAsync("forget_cluster_node", NameOf(node));
        }
    }

    public async Task DeleteUserAsync(string user)
    {
        if ((await RunAsync("list_users")).Split('\n').Any(line => line.Split('\t')[0] == user))
        {
            await RunAsync("delete_user", user);
        }
    }

    public Task ImportAsync(byte[] definitions) => RepeatAsync(() => ControlImport.RunAsync(Control, null, definitions, cancellation));

    /// <summary>Only shortens the wait: Erlang checks its cached certificate files every two minutes.</summary>
    public async Task ReloadCertificateAsync()
    {
        try
        {
            await RunAsync("eval", "ssl:clear_pem_cache().");
        }
        catch (SetupException failure)
        {
            await Console.Error.WriteLineAsync($"quorate: warning: RabbitMQ may use its old certificate for 2 minutes: {failure.Message}");
        }
    }

    private async Task<bool> HasMemberAsync(string node) =>
        EngineApi.Items(JsonNode.Parse(await RunAsync("cluster_status", "--formatter", "json"))?["disk_nodes"])
            .Any(name => (string?)name == NameOf(node));

    private async Task<string> RunAsync(params string[] arguments)
    {
        string output = "";
        string[] target = server is null ? [] : ["--node", NameOf(server)];
        await RepeatAsync(
            async () => output = await SystemProgram.RunAsync([Control, .. arguments, .. target, "--silent"], cancellation, TimeMax));
        return output;
    }

    // The broker allows 2 s for a connection (net_setuptime), which its tools can miss on a busy machine.
    private static async Task RepeatAsync(Func<Task> command, int attemptsLeft = AttemptsMax)
    {
        try
        {
            await command();
        }
        catch (Exception failure) when (attemptsLeft > 1 && failure is IOException or SetupException { IsTransient: true })
        {
            await RepeatAsync(command, attemptsLeft - 1);
        }
    }
}
