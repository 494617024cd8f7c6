using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Failover;

/// <summary>
/// An enable whose scheduler, or whose executor, is killed with SIGKILL at each point between two steps: the command is carried out
/// once all the same. Source: issue "The backbone", deliverable 10; DESIGN 8.4; rules S8, S12, S13.
/// </summary>
[Trait("Run", "long")]
[Trait("Story", "three/process-storm")]
public sealed class When_a_process_dies_in_the_middle_of_a_command(When_a_process_dies_in_the_middle_of_a_command.Story story)
    : IClassFixture<When_a_process_dies_in_the_middle_of_a_command.Story>
{
    private const string Service = "spare";
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(90);

    public sealed class Story : LabStory, IDisposable
    {
        /// <summary>A file in it names the point at which a process dies.</summary>
        public string CrashDirectory { get; } = Directory.CreateTempSubdirectory("quorate-crash-").FullName;

        /// <summary>The lease must outlast an executor's start, which takes 5 s beside the other labs.</summary>
        protected override int TtlMilliseconds => 2 * SharedLab.TtlMilliseconds;

        protected override IReadOnlyDictionary<string, string?> Environment => new Dictionary<string, string?>
        {
            ["QUORATE_LAB_SET_SCHEDULER"] = $"Quorate__CrashDirectory={CrashDirectory}",
            ["QUORATE_LAB_SET_NODE"] = $"Quorate__CrashDirectory={CrashDirectory}",
        };

        public void Dispose() => Directory.Delete(CrashDirectory, recursive: true);

        /// <summary>The service has run once: from then on the unsafe switch concerns it, and every case is seen to be able to fail.</summary>
        protected override async Task HappenAsync() => (await Lab.QuorateAsync("enable", Service)).MustSucceed();
    }

    [Theory]
    [InlineData("received:EnableService")]
    [InlineData("decided:EnableService")]
    [InlineData("committed:EnableService")]
    [InlineData("sent:OperateService")]
    [InlineData("acknowledged:EnableService")]
    [InlineData("committed:OperationEnded")]
    [Trait("Rule", "S12")]
    public async Task It_is_started_exactly_once_when_the_scheduler_dies_at(string point)
    {
        int before = await PrepareAsync();

        await EnableAndDieAsync(point);

        await AssertStartedOnceAsync(before);
        await StartSchedulersAsync();
    }

    [Fact, Trait("Rule", "S12")]
    public async Task It_is_started_exactly_once_when_the_last_scheduler_dies_with_all_decided_and_nothing_sent()
    {
        int before = await PrepareAsync();
        await story.Lab.RunAsync("kill", "scheduler2");

        await EnableAndDieAsync("committed:EnableService");
        await StartSchedulersAsync();

        await AssertStartedOnceAsync(before);
    }

    /// <summary>The guard starts the next executor, which finds what the one before it did.</summary>
    [Theory]
    [InlineData("received:OperateService")]
    [InlineData("decided:OperateService")]
    [InlineData("committed:OperateService")]
    [InlineData("sent:OperationEnded")]
    [InlineData("acknowledged:OperateService")]
    [Trait("Rule", "S8")]
    public async Task It_runs_on_exactly_one_node_when_the_executor_dies_at(string point)
    {
        int before = await PrepareAsync();

        await EnableAndDieAsync(point);

        await AssertStartedOnceAsync(before);
    }

    /// <summary>Whichever process gets to the point first dies there.</summary>
    private async Task EnableAndDieAsync(string point)
    {
        string order = Path.Combine(story.CrashDirectory, point);
        await File.WriteAllTextAsync(order, "");
        await story.Lab.QuorateAsync("enable", Service, "--no-wait");
        await story.Lab.WaitAsync($"a process died at {point}", () => Task.FromResult(File.Exists($"{order}.struck")), StepTimeout);
        File.Delete($"{order}.struck");
    }

    /// <summary>Those that live already are left alone.</summary>
    private async Task StartSchedulersAsync()
    {
        foreach (string scheduler in (string[])["scheduler1", "scheduler2"])
        {
            ProcessRun start = await story.Lab.TryAsync("start", scheduler);
            Assert.True(start.ExitCode == 0 || start.Error.Contains("is running already", StringComparison.Ordinal), start.ToString());
        }
    }

    /// <summary>Disables the service and returns how often it was started so far.</summary>
    private async Task<int> PrepareAsync()
    {
        // A scheduler that was just started may say "try again": it takes no command before quorum has looked at the database (rule S14).
        await story.Lab.WaitAsync($"{Service} takes the command", async () => (await story.Lab.QuorateAsync("disable", Service)).ExitCode == 0, StepTimeout);
        await story.Lab.WaitAsync(
            $"{Service} is disabled",
            async () => (await story.Lab.ClusterAsync())?.Services.Any(service =>
                service.Name.Value == $"service:{Service}" && service.State == ServiceState.Disabled) == true,
            StepTimeout);
        return story.Lab.StartsOf(Service).Count;
    }

    /// <summary>One start line more than before, whoever wrote it, and no overlap.</summary>
    private async Task AssertStartedOnceAsync(int before)
    {
        await story.Lab.WaitAsync(
            $"{Service} is started",
            async () => (await story.Lab.ClusterAsync())?.Services.Any(service =>
                service.Name.Value == $"service:{Service}" && service.State == ServiceState.Started) == true,
            StepTimeout);
        await story.Lab.AssertNeverTwoOwnersAsync();
        if (story.Lab.StartsOf(Service).Count - before is not 1 and var starts)
        {
            Assert.Fail($"{Service} was started {starts} times instead of once.\n{await story.Lab.DescribeAsync()}");
        }
    }
}
