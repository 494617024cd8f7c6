using System.Collections.Concurrent;
using System.Diagnostics;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Containers;
using Testcontainers.PostgreSql;
using Testcontainers.RabbitMq;
using Version = System.Version;

namespace Quorate.Tests.Integration.Engines;

/// <summary>One PostgreSQL and one RabbitMQ container for the whole test run, started by Testcontainers on first use.</summary>
internal static class EngineContainers
{
    private const string PostgresImage = "postgres:17";
    private const string RabbitMqImage = "rabbitmq:4-management";
    private const string Loopback = "127.0.0.1";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);
    private static readonly Lazy<bool> Available = new(FindDocker);
    private static readonly Lazy<Task<string>> Postgres = new(() => Task.Run(StartPostgresAsync));
    private static readonly Lazy<Task<string>> RabbitMq = new(() => Task.Run(StartRabbitMqAsync));
    private static readonly ConcurrentBag<ServerProcess> Removers = [];

    /// <summary>True if a Docker engine responds and has both images. <c>./test</c> pulls them.</summary>
    public static bool IsAvailable => Available.Value;

    /// <summary>The data grows to several GB. On a slow disk, a checkpoint of hundreds of databases makes tests time out.</summary>
    private static bool HasMemoryForData => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >= 15L << 30;

    public static Task<string> PostgresAsync() => Postgres.Value;

    public static Task<string> RabbitMqAsync() => RabbitMq.Value;

    private static bool FindDocker()
    {
        string probe = $"docker image inspect {PostgresImage} {RabbitMqImage} >/dev/null && docker version -f '{{{{.Server.APIVersion}}}}'";
        using Process docker = Process.Start(
            new ProcessStartInfo("timeout", ["30", "sh", "-c", $"exec 2>/dev/null; {probe}"]) { RedirectStandardOutput = true })!;
        if (!Version.TryParse(docker.StandardOutput.ReadToEnd(), out Version? api))
        {
            return false;
        }
        if (api < new Version(1, 44))
        {
            // Testcontainers does not negotiate, and Debian 12's engine is older than its default.
            Environment.SetEnvironmentVariable("DOCKER_API_VERSION", api.ToString());
        }
        TestcontainersSettings.DockerHostOverride = Loopback;
        TestcontainersSettings.ResourceReaperEnabled = false;
        return true;
    }

    private static async Task<string> StartPostgresAsync()
    {
        // The module turns durability off, and Quorate refuses such a server.
        PostgreSqlContainer container = new PostgreSqlBuilder(PostgresImage)
            .WithName(NameRemovedAtExit())
            .WithCommand("-c", "fsync=on", "-c", "full_page_writes=on", "-c", "synchronous_commit=on")
            .WithCommand("-c", "max_connections=300", "-c", "autovacuum=off")
            .WithEnvironment("POSTGRES_HOST_AUTH_METHOD", "trust")
            .WithCreateParameterModifier(create => Confine(create, "/var/lib/postgresql/data"))
            .Build();
        await container.StartAsync().WaitAsync(StartTimeout);
        return $"Host={Loopback};Port={container.GetMappedPublicPort(PostgreSqlBuilder.PostgreSqlPort)};Username=postgres;Database=postgres";
    }

    private static async Task<string> StartRabbitMqAsync()
    {
        // Tests send oversized messages.
        byte[] settings = "max_message_size = 134217728\ncollect_statistics_interval = 60000\n"u8.ToArray();
        RabbitMqContainer container = new RabbitMqBuilder(RabbitMqImage)
            .WithName(NameRemovedAtExit())
            .WithUsername("guest").WithPassword("guest")
            .WithResourceMapping(settings, FilePath.Of("/etc/rabbitmq/conf.d/90-tests.conf"))
            .WithResourceMapping("[].\n"u8.ToArray(), FilePath.Of("/etc/rabbitmq/enabled_plugins"))
            .WithEnvironment("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "+S 2:2 +sbwt none +sbwtdcpu none +sbwtdio none")
            .WithCreateParameterModifier(create => Confine(create, "/var/lib/rabbitmq/mnesia"))
            .Build();
        await container.StartAsync().WaitAsync(StartTimeout);
        // Finished tests leave thousands of queues. Error queues have no consumer, and would expire while a test fills them.
        ExecResult policy = await container.ExecAsync(
            ["rabbitmqctl", "set_policy", "forget", "^(?!.*_(error|dead)$)", """{"expires": 60000}""", "--apply-to", "queues"])
            .WaitAsync(StartTimeout);
        Assert.True(policy.ExitCode == 0, policy.Stderr);
        return container.GetConnectionString();
    }

    /// <summary>Publishes the ports on loopback only, and keeps the data in memory if there is room.</summary>
    private static void Confine(CreateContainerParameters create, string dataDirectory)
    {
        HostConfig host = create.HostConfig!;
        foreach (PortBinding binding in host.PortBindings!.Values.SelectMany(bindings => bindings))
        {
            binding.HostIP = Loopback;
        }
        if (HasMemoryForData)
        {
            host.Tmpfs = new Dictionary<string, string> { [dataDirectory] = "" };
        }
    }

    /// <summary>Replaces Testcontainers' reaper, which needs a third image and a privileged container.</summary>
    private static string NameRemovedAtExit()
    {
        string directory = Directory.CreateTempSubdirectory("quorate-engine-").FullName;
        string name = Path.GetFileName(directory);
        Removers.Add(ServerProcess.Start(
            directory, "true", $"docker rm --force --volumes {name} >/dev/null 2>&1; rm -r {directory}",
            new Dictionary<string, string> { ["QUORATE_TEST_RUN"] = "" })); // ./test kills the processes that carry its mark
        return name;
    }
}
