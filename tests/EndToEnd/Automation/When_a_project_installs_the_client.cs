using System.IO.Compression;
using Quorate.Client;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Automation;

/// <summary>A new project outside the checkout installs the packed client, and uses it on a real cluster over HTTP and the bus.</summary>
[Collection(SharedLabCollection.Name)]
[Trait("Run", "long")]
[Trait("Story", "three/worker")]
public sealed class When_a_project_installs_the_client(SharedLab shared)
{
    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net11.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
            <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
            <InvariantGlobalization>true</InvariantGlobalization>
            <JsonSerializerIsReflectionEnabledByDefault>false</JsonSerializerIsReflectionEnabledByDefault>
            <UseSharedCompilation>false</UseSharedCompilation>
            <NuGetAudit>false</NuGetAudit>
          </PropertyGroup>
        </Project>
        """;

    private const string Program = """
        using Quorate.Client;
        using Quorate.Client.Bus;
        using Quorate.Contracts;
        using Quorate.Contracts.V1;

        await using QuorateHttpClient http = new([Environment.GetEnvironmentVariable("QUORATE_API")]);
        string position = await http.GetEventPositionAsync();
        Console.WriteLine($"moved to {(await http.RelocateAsync("mail", "n2")).Owner}");
        await foreach (var received in http.FollowEventsAsync(new() { Service = "mail", After = position }))
        {
            if (received.ToMessage() is ServiceTransitioned change && Print(change)) break;
        }

        await using QuorateBusClient bus = new(
            [Environment.GetEnvironmentVariable("AMQP_URL")], new() { Prefix = Environment.GetEnvironmentVariable("BUS_PREFIX") });
        await using var transitions = await bus.SubscribeAsync<ServiceTransitioned>();
        Console.WriteLine($"moved to {(await bus.RelocateAsync("mail", "n3")).Owner}");
        await foreach (var change in transitions.ReadAllAsync())
        {
            if (change.Service.Name == "mail" && Print(change) && change.Owner?.Value == "n3") break;
        }

        static bool Print(ServiceTransitioned change)
        {
            Console.WriteLine($"{change.To} on {change.Owner}");
            return change.To == ServiceState.Started;
        }
        """;

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(4);

    [Fact]
    public async Task It_relocates_a_service_and_follows_its_events()
    {
        await shared.BeginStoryAsync();
        string directory = Directory.CreateDirectory(shared.Lab.FileCalled("outsider")).FullName;
        string[] packages = await PackAsync($"{directory}/feed");
        await InstallAsync(directory);

        ProcessRun run = (await shared.Lab.ProgramAsync("dotnet", $"{directory}/out/outsider.dll")).MustSucceed();

        Assert.Matches(
            @"(?s)^moved to n2\n.*Stopping on n1\n.*Started on n2\nmoved to n3\n.*Stopping on n2\n.*Started on n3\n$", run.Output);
        Assert.Equal(["n2", "n3"], shared.Lab.StartsOf("mail").Select(start => start.Node));
        Assert.Equal(4, packages.Length);
        Assert.All(packages, AssertIsComplete);
    }

    private static async Task<string[]> PackAsync(string feed) =>
        (await RunAsync(Path.Combine(Lab.Root, "scripts", "pack"), feed, "--no-build")).Output.TrimEnd().Split('\n');

    /// <summary>With its own package cache, the project uses no earlier copy. The user's cache supplies RabbitMQ.Client.</summary>
    private static async Task InstallAsync(string directory)
    {
        string cache = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        string project = $"{directory}/outsider.csproj";
        await File.WriteAllTextAsync(project, Project);
        await File.WriteAllTextAsync($"{directory}/Program.cs", Program);
        await File.WriteAllTextAsync($"{directory}/nuget.config", $"""
            <configuration>
              <packageSources><clear /><add key="feed" value="feed" /><add key="cache" value="{cache}" /></packageSources>
              <packageSourceMapping>
                <clear />
                <packageSource key="feed"><package pattern="Quorate.*" /></packageSource>
                <packageSource key="cache"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """);
        await RunAsync("dotnet", "add", project, "package", "Quorate.Client.Bus", "--version", Version, "--no-restore");
        await RunAsync(
            "dotnet", "build", project, "--output", $"{directory}/out", "--packages", $"{directory}/.packages", "-nodeReuse:false");
    }

    private static string Version => $"{typeof(QuorateClient).Assembly.GetName().Version?.ToString(3)}";

    private static void AssertIsComplete(string package)
    {
        string name = Path.GetFileName(package).Replace($".{Version}.nupkg", "", StringComparison.Ordinal);
        using ZipArchive archive = ZipFile.OpenRead(package);
        Assert.Superset(
            new HashSet<string> { "README.md", "LICENSE", $"lib/net11.0/{name}.dll", $"lib/net11.0/{name}.xml" },
            archive.Entries.Select(entry => entry.FullName).ToHashSet());
    }

    private static async Task<ProcessRun> RunAsync(string program, params string[] arguments) =>
        (await ProcessRun.RunAsync(program, arguments, new Dictionary<string, string?>(), StepTimeout)).MustSucceed();
}
