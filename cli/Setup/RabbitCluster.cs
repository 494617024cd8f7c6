using System.Text.Json.Nodes;
using Quorate.Cli.Broker;

namespace Quorate.Cli.Setup;

/// <summary>Administers the private RabbitMQ cluster through this server's broker.</summary>
internal sealed class RabbitCluster(CancellationToken cancellation)
{
    public const string Control = "/opt/quorate/quorate-rabbitmqctl";

    private const int AttemptsMax = 3;

    public static string NameOf(string node) => $"quorate@{node}";

    public async Task StartAsync(Member member)
    {
        await SystemProgram.EnableAsync(["quorate-rabbitmq"], cancellation);
        if (member.Sponsor is not { } sponsor)
        {
            await DeleteUserAsync("guest");
            return;
        }

        // An interrupted join can have left the application stopped.
        await RunAsync("start_app");
        if (!await HasMemberAsync(sponsor))
        {
            await RunAsync("stop_app");
            await RunAsync("join_cluster", NameOf(sponsor));
            await RunAsync("start_app");
        }

        // Existing quorum queues get no replica on a new broker by themselves. The command exits with 0 even if a queue fails.
        await Retry.UntilAsync("RabbitMQ to replicate the queues", async () =>
        {
            string failed = await RunAsync("queues", "grow", NameOf(member.Name), "all", "--errors-only");
            return failed.Contains("error", StringComparison.Ordinal) ? throw new IOException(failed) : true;
        }, cancellation);
    }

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
        await RepeatAsync(async () => output = await SystemProgram.RunAsync([Control, .. arguments, "--silent"], cancellation));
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
