using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.RegularExpressions;
using Quorate.Cli.Demo.Witness;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Containers;

/// <summary>
/// The cluster of <c>compose.yaml</c> with <c>examples/containers</c>, under a project name of its own: one for all stories, because starting it is what
/// takes long. Every story begins with a whole cluster, and what it breaks it mends.
/// </summary>
/// <remarks>Observed is what the API says and what agents wrote into the nodes' shared volume.</remarks>
public sealed class ContainerCluster : IAsyncLifetime, IAsyncDisposable
{
    /// <summary>How long a step may take: many times what it takes, for a machine that does other work too.</summary>
    public static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(120);

    private static readonly TimeSpan ProgramTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private static readonly string[] Servers =
    [
        "rabbitmq", "postgres", "quorum1", "quorum2", "scheduler1", "scheduler2", "executor1", "executor2", "executor3", "rmtab1", "rmtab2", "rmtab3",
    ];

    /// <summary>For which the images are built; their twins take the same.</summary>
    private static readonly string[] Built = ["secrets", "quorum1", "scheduler1", "executor1", "rmtab1"];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-containers-");
    private readonly Dictionary<string, string?> _environment;
    private readonly string[] _ports = [Port(), Port()];
    private HttpClient _client = new();
    private readonly List<string> _files;
    private readonly string[] _compose = (Environment.GetEnvironmentVariable("QUORATE_TEST_COMPOSE") ?? "docker-compose").Split(' ');
    private string _witness = "";
    private string? _release;

    public ContainerCluster()
        : this("")
    {
    }

    /// <summary>Another cluster beside that of the stories.</summary>
    /// <param name="suffix">Sets its name apart.</param>
    /// <param name="files">More compose files.</param>
    internal ContainerCluster(string suffix, params string[] files)
    {
        _files = [.. files];
        // ./test removes what an interrupted run leaves, by this name.
        Project = $"quorate-test-{Environment.GetEnvironmentVariable("QUORATE_TEST_RUN") ?? Guid.NewGuid().ToString("N")}"[..21] + suffix;
        Version = Project;
        _environment = new()
        {
            ["COMPOSE_PROJECT_NAME"] = Project,
            ["QUORATE_VERSION"] = Version,
            ["QUORATE_CONTAINERS"] = Project,
            ["QUORATE_PORT"] = _ports[0],
            ["QUORATE_PORT2"] = _ports[1],
            ["QUORATE_AMQP_PORT"] = Port(),
            ["QUORATE_AMQPS_PORT"] = Port(),
            ["QUORATE_SQL_PORT"] = Port(),
            ["QUORATE_STOP_DEADLINE"] = "2500",
            ["QUORATE_CPUS"] = "2",
            ["QUORATE_CONFIGURATION"] = Path.Combine(_directory.FullName, "cluster.conf"),
            ["QUORATE_CERTIFICATES"] = Path.Combine(_directory.FullName, "certificates"),
        };
    }

    /// <summary>What every container, network, volume and image of this run is named after.</summary>
    public string Project { get; }

    /// <summary>The version that the images were built as.</summary>
    public string Version { get; }

    /// <summary>The clone that these tests were built in.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>Who listened where after the first start, unencrypted: <c>SERVICE PORT</c>, or <c>SERVICE ADDRESS:PORT</c> where not everybody can connect.</summary>
    public IReadOnlyList<string> Listeners { get; private set; } = [];

    /// <summary>The output of the manual's first commands, which started the cluster.</summary>
    public string Transcript { get; private set; } = "";

    /// <summary>True once the programs speak https.</summary>
    public bool IsEncrypted { get; private set; }

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        string example = await File.ReadAllTextAsync(Path.Combine(Root, "examples/containers/cluster.conf"));
        string version = (await DockerAsync("version", "--format", "{{.Server.APIVersion}}")).Output.Trim();
        await File.WriteAllTextAsync(_environment["QUORATE_CONFIGURATION"]!, example
            .Replace("plug=\"quorate-", $"plug=\"{Project}-", StringComparison.Ordinal)
            .Replace("api_version=\"1.44\"", $"api_version=\"{version}\"", StringComparison.Ordinal));
        await UseReleaseAsync(_release);
        await ComposeAsync("build", "docker-gate");
        await BuildAsync(Version);
        if (_release is null)
        {
            Transcript = await PasteAsync("README.md", "docker compose up") + await PasteAsync("docs/containers.md", "secret()");
        }

        await UpAsync();
        Listeners = await ListenersAsync();
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        _client.Dispose();
        await ComposeAsync("down", "--volumes", "--remove-orphans", "--timeout", "1");
        ProcessRun images = await DockerAsync("image", "ls", "--format", "{{.Repository}}:{{.Tag}}");
        string[] own = [.. images.Output.Split('\n').Where(image => image.Contains(Project, StringComparison.Ordinal))];
        await DockerAsync(["image", "rm", .. own]);
        _directory.Delete(recursive: true);
    }

    /// <inheritdoc/>
    async ValueTask IAsyncDisposable.DisposeAsync() => await DisposeAsync();

    /// <summary>Adds compose files to all later commands.</summary>
    public void AddFiles(params string[] files) => _files.AddRange(files);

    /// <summary>Builds the images as a version, each once: services of a kind share theirs.</summary>
    public Task BuildAsync(string version) => ComposeAsync(version, ["build", .. Built]);

    /// <summary>Starts all that does not run, as an operator would, and waits until every service is started.</summary>
    public async Task UpAsync()
    {
        await ComposeAsync("up", "--detach", "--no-build");
        string token = (await ExecuteAsync("scheduler1", "cat", "/run/secrets/operator")).Output.Trim();
        _client.Dispose();
        _client = new HttpClient(Trusting()) { Timeout = AnswerTimeout };
        _client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        _witness = (await DockerAsync("volume", "inspect", "--format", "{{.Mountpoint}}", $"{Project}_witness")).Output.Trim();
        await BeWholeAsync();
    }

    /// <summary>Goes on with broker, database and API encrypted, by a throw-away authority.</summary>
    public async Task EncryptAsync()
    {
        (await ProcessRun.RunAsync(Path.Combine(Root, "deploy/containers/make-certificates"), [_environment["QUORATE_CERTIFICATES"]!], _environment, ProgramTimeout)).MustSucceed();
        IsEncrypted = true;
        await UpAsync();
    }

    /// <summary>Runs compose on this cluster; fails the test where it fails.</summary>
    public Task<ProcessRun> ComposeAsync(params IReadOnlyList<string> arguments) => ComposeAsync(Version, arguments);

    /// <summary>The same with the images of another version.</summary>
    public async Task<ProcessRun> ComposeAsync(string version, IReadOnlyList<string> arguments)
    {
        string[] words = [.. _compose, .. Files().SelectMany(file => new[] { "--file", file }), .. arguments];
        Dictionary<string, string?> environment = new(_environment) { ["QUORATE_VERSION"] = version };
        return (await ProcessRun.RunAsync("/usr/bin/env", words, environment, ProgramTimeout)).MustSucceed();
    }

    /// <summary>Runs a code block of the manual, with this cluster's files, ports and version.</summary>
    public async Task<string> PasteAsync(string page, string beginning)
    {
        string block = (await File.ReadAllTextAsync(Path.Combine(Root, page))).Split("```\n")
            .Single(part => part.StartsWith(beginning, StringComparison.Ordinal));
        string script = Regex.Replace(block, "compose exec (?!-T)", "compose exec -T ")
            .Replace("docker compose", string.Join(' ', _compose), StringComparison.Ordinal)
            .Replace(":8080", $":{_ports[0]}", StringComparison.Ordinal)
            .Replace("secrets.tar", Path.Combine(_directory.FullName, "secrets.tar"), StringComparison.Ordinal)
            .Replace(">>.env", ">/dev/null", StringComparison.Ordinal);
        Dictionary<string, string?> environment = new(_environment) { ["COMPOSE_FILE"] = string.Join(':', Files()) };
        ProcessRun run = await ProcessRun.RunAsync("/bin/bash", ["-ec", $"cd '{Root}'\n{script}"], environment, ProgramTimeout);
        return run.MustSucceed().Output;
    }

    /// <summary>Goes on with the files and programs of a built release, or with null those of this checkout.</summary>
    public async Task UseReleaseAsync(string? tree)
    {
        _release = tree;
        if (Environment.GetEnvironmentVariable("QUORATE_TEST_DOCKERFILE") is { } file)
        {
            await TakeBuiltProgramsAsync(file);
        }
    }

    /// <summary>Runs docker; fails the test where it fails.</summary>
    public static async Task<ProcessRun> DockerAsync(params IReadOnlyList<string> arguments) =>
        (await ProcessRun.RunAsync("/usr/bin/env", ["docker", .. arguments], new Dictionary<string, string?>(), ProgramTimeout)).MustSucceed();

    /// <summary>The container of a compose service.</summary>
    public async Task<string> ContainerOfAsync(string service) =>
        (await DockerAsync("ps", "--all", "--quiet", "--filter", $"label=com.docker.compose.project={Project}", "--filter", $"label=com.docker.compose.service={service}")).Output.Trim();

    /// <summary>Runs a command in the container of a compose service; fails the test where it fails.</summary>
    public async Task<ProcessRun> ExecuteAsync(string service, params IReadOnlyList<string> words) => await DockerAsync(["exec", await ContainerOfAsync(service), .. words]);

    /// <summary>The container of a node.</summary>
    public string ContainerOfNode(string node) => $"{Project}-{node}";

    /// <summary>The cluster as whichever scheduler answers sees it; null when none does.</summary>
    public async Task<ClusterView?> ClusterAsync()
    {
        foreach (string port in _ports)
        {
            try
            {
                return await _client.GetFromJsonAsync<ClusterView>($"{(IsEncrypted ? "https" : "http")}://localhost:{port}/api/cluster", JsonSerializerOptions.Web);
            }
            catch (Exception silence) when (silence is HttpRequestException or OperationCanceledException)
            {
                // The next scheduler is as good; the caller's wait is bounded.
            }
        }

        return null;
    }

    /// <summary>Runs the command in the container of a scheduler that works.</summary>
    public Task<ProcessRun> QuorateAsync(string scheduler, params IReadOnlyList<string> arguments) =>
        ExecuteAsync(scheduler, ["quorate", .. arguments]);

    /// <summary>Waits until every node is online and every service started.</summary>
    public Task<ClusterView> BeWholeAsync() => WaitAsync(
        "every node is online and every service started",
        cluster => cluster.IsQuorate && cluster.Nodes.All(node => node.State == NodeState.Online) && cluster.Services.All(service => service.State == ServiceState.Started));

    /// <summary>Waits until the cluster is as it should be; fails the test, and shows what there is instead, when it is not in time.</summary>
    public async Task<ClusterView> WaitAsync(string what, Func<ClusterView, bool> isSo)
    {
        using PeriodicTimer ticks = new(PollInterval);
        long began = TimeProvider.System.GetTimestamp();
        ClusterView? last = null;
        while (TimeProvider.System.GetElapsedTime(began) < StepTimeout)
        {
            if (await ClusterAsync() is { } cluster)
            {
                last = cluster;
                if (isSo(cluster))
                {
                    return cluster;
                }
            }

            await ticks.WaitForNextTickAsync();
        }

        string logs = (await ComposeAsync("logs", "--no-color", "--tail", "15")).Output;
        throw new TimeoutException($"not within {StepTimeout.TotalSeconds:0} s: {what}\n{JsonSerializer.Serialize(last, JsonSerializerOptions.Web)}\n{logs}");
    }

    /// <summary>All lines that the witness agents of all nodes wrote, so far.</summary>
    public IReadOnlyList<WitnessLine> Witnessed() =>
        [.. Directory.EnumerateFiles(_witness).Where(file => Regex.IsMatch(Path.GetFileName(file), "^(alive\\..*|witness)$"))
            .SelectMany(file => WitnessLine.ReadAll(File.ReadAllText(file)))];

    /// <summary>How often anything was started, by name.</summary>
    public int Starts() => Witnessed().Count(line => line.Event == "start");

    /// <summary>No service ever had two owners.</summary>
    public void AssertNeverTwoOwners() => Assert.Empty(Ownership.Violations(Witnessed()));

    private string BuiltProgramsFile => Path.Combine(_directory.FullName, "programs.yaml");

    private IEnumerable<string> Files() => ((string[])
    [
        "compose.yaml", "examples/containers/compose.yaml", .. _files, .. IsEncrypted ? ["compose.tls.yaml"] : Array.Empty<string>(),
        .. File.Exists(BuiltProgramsFile) ? [BuiltProgramsFile] : Array.Empty<string>(),
    ]).Select(file => Path.Combine(_release ?? Root, file));

    /// <summary>Has the images hold the programs that these tests were built with.</summary>
    /// <param name="file">From <c>./test</c>: the Dockerfile, but for what compiles them.</param>
    private async Task TakeBuiltProgramsAsync(string file)
    {
        string built = _release is null ? $"{Root}/clients/cli/managed/bin/Release/net11.0" : $"{_release}/cli/bin/Release/net10.0";
        string programs = Path.Combine(_directory.FullName, Guid.NewGuid().ToString("N"));
        (await ProcessRun.RunAsync("/bin/cp", ["-a", built, programs], _environment, ProgramTimeout)).MustSucceed();
        // As in the real images, the assemblies are precompiled where ./test has published them.
        string published = (_release is null ? Environment.GetEnvironmentVariable("QUORATE_TEST_PUBLISHED") : null) ?? built;
        foreach (FileInfo assembly in new DirectoryInfo(programs).GetFiles("*.dll"))
        {
            File.Copy(Path.Combine(published, assembly.Name), assembly.FullName, overwrite: true);
        }

        await File.WriteAllTextAsync(
            BuiltProgramsFile, $"services:\n{string.Concat(Built.Select(service => $"  {service}: {{build: {{context: \"{programs}\", dockerfile: \"{file}\"}}}}\n"))}");
    }

    /// <summary>As <c>ss</c> shows it in each container's network; 127.0.0.11 is Docker's own name server.</summary>
    private async Task<IReadOnlyList<string>> ListenersAsync()
    {
        List<string> listeners = [];
        foreach (string service in Servers)
        {
            string process = (await DockerAsync("inspect", "--format", "{{.State.Pid}}", await ContainerOfAsync(service))).Output.Trim();
            ProcessRun sockets = (await ProcessRun.RunAsync(
                "/usr/bin/env", ["nsenter", "--target", process, "--net", "ss", "--no-header", "--tcp", "--listening", "--numeric"], _environment, ProgramTimeout)).MustSucceed();
            listeners.AddRange(sockets.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[3].Replace("[::1]:", "127.0.0.1:", StringComparison.Ordinal))
                .Where(address => !address.StartsWith("127.0.0.11:", StringComparison.Ordinal))
                .Select(address => $"{service} {Regex.Replace(address, @"^(\*|0\.0\.0\.0|\[::\]):", "")}"));
        }

        return [.. listeners.Distinct()];
    }

    /// <summary>Takes a certificate of this cluster's own authority and no other.</summary>
    private SocketsHttpHandler Trusting()
    {
        SocketsHttpHandler handler = new();
        if (IsEncrypted)
        {
            X509ChainPolicy policy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.ImportFromPemFile(Path.Combine(_environment["QUORATE_CERTIFICATES"]!, "ca.pem"));
            handler.SslOptions.CertificateChainPolicy = policy;
        }

        return handler;
    }

    private static string Port() => FreePort.Find().ToString(System.Globalization.CultureInfo.InvariantCulture);

    private static string FindRoot()
    {
        DirectoryInfo? place = new(AppContext.BaseDirectory);
        while (place is not null && !File.Exists(Path.Combine(place.FullName, "compose.yaml")))
        {
            place = place.Parent;
        }

        return place?.FullName ?? throw new InvalidOperationException($"no compose.yaml above {AppContext.BaseDirectory}");
    }
}
