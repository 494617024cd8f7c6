using System.Globalization;
using System.Runtime.CompilerServices;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Edits;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Scenarios;

/// <summary>Replays the steps of a transcript on a settled cluster, without random delays. contributing.md has the format.</summary>
internal sealed class Scenario
{
    private const int Ttl = 3_000;
    private const int RideThrough = 20_000;
    private const int SettledAt = 10_000;

    private readonly World _world;
    private readonly List<string> _lines;

    private Scenario(string[] recorded, Mutation mutation, List<string>? log)
    {
        _lines = [.. recorded.TakeWhile(line => line is ['#' or >= 'a', ..])];
        string[] options = WordsOf(recorded, "with");
        _world = new World(seed: 0, mutation, hasSlowEvaluators: false, log)
        {
            // The search before a start would find the copy that a forgotten hold leaves behind.
            HasSearch = mutation != Mutation.HoldForgotten,
            Chance = new Chance(seed: null), HasFailsafe = !options.Contains("no-failsafe"),
            HasClones = options.Contains("clone"), HasFabric = options.Contains("fabric"), HasChangingTerms = options.Contains("terms"),
            HasEdits = options.Contains("edits"),
        };
        var configuration = RandomConfiguration.Fixed(options.Contains("fence-devices"), options.Contains("guest"));
        configuration = _world.HasClones ? CloneConfiguration.Fixed(_world, configuration) : configuration;
        configuration = _world.HasEdits ? EditedConfiguration.Fixed(configuration) : configuration;
        configuration = _world.HasChangingTerms ? TermChanges.With(configuration, Ttl, RideThrough) : configuration;
        SimulatedCluster cluster = new(_world, new ClusterSetup(configuration, !options.Contains("no-reboot"), Ttl, QuorumReplicas: 3));
        cluster.Machines[0].Rate = options.Contains("slow-clock") ? 0.96 : 1;
        cluster.Start();
        _world.RunUntil(SettledAt);
        _world.Noted += Add;
        cluster.Store.Committing += (_, _, before, after) => Describe(before, after);
        ScenarioSteps steps = new(cluster);
        foreach (string[] step in recorded.Select(line => line.Split(" $ ")).Where(parts => parts.Length == 2))
        {
            _world.RunUntil(SettledAt + (long)(decimal.Parse(step[0], CultureInfo.InvariantCulture) * 1000));
            Add($"$ {step[1]}");
            steps.Run(step[1].Split(' '));
        }
    }

    public static IEnumerable<string> Names => Directory.GetFiles(Here(), "*.txt").Select(file => Path.GetFileName(file)[..^4]).Order();

    public IReadOnlyList<string> Transcript => _lines;

    public IReadOnlyList<string> Violations => _world.Violations;

    public static string FileOf(string name) => Path.Combine(Here(), $"{name}.txt");

    /// <summary>The name of the scenario that must violate a rule under this mutation, if there is one.</summary>
    public static string? Detecting(Mutation mutation) =>
        Names.FirstOrDefault(name => WordsOf(File.ReadAllLines(FileOf(name)), "detects").Contains($"{mutation}"));

    /// <summary>Plays on a thread without the test runner's synchronization context.</summary>
    public static Scenario Play(string name, Mutation mutation, List<string>? log = null) => Task.Factory.StartNew(
        () => new Scenario(File.ReadAllLines(FileOf(name)), mutation, log),
        default, TaskCreationOptions.LongRunning, TaskScheduler.Default).Result;

    private static string Here([CallerFilePath] string source = "") => Path.GetDirectoryName(source) ?? "";

    private static string[] WordsOf(string[] lines, string keyword) =>
        lines.Select(line => line.Split(' ')).FirstOrDefault(words => words[0] == keyword) ?? [];

    private void Add(string line) =>
        _lines.Add(string.Create(CultureInfo.InvariantCulture, $"{(_world.Now - SettledAt) / 1000m,5:F1} {line}"));

    private void Describe(object? before, object after)
    {
        switch (before, after)
        {
            case (NodeLeases old, NodeLeases next):
                foreach (LeaseRow row in next.Rows.Where(row => old.Find(row.Incarnation)?.State != row.State))
                {
                    Add($"{row.Incarnation} becomes {row.State}{(row.State == LeaseState.Live ? "" : $": {row.Reason}")}");
                }

                break;
            case (StateRow old, StateRow next) when old.State.IsTrusted != next.State.IsTrusted:
                Add(next.State.IsTrusted ? "the database is accepted" : "the database has lost commits");
                break;
            case (StateRow old, StateRow next) when old.State.IsQuorate != next.State.IsQuorate:
                Add(next.State.IsQuorate ? "quorum forms" : "quorum dissolves");
                break;
            case (ServiceRow { Record.State: not ServiceState.Failed }, ServiceRow { Record: { State: ServiceState.Failed } failed }):
                Add($"{failed.Name} has failed");
                break;
            case (null or CommandRow { Answers: 0 }, CommandRow { Answers: 1 } command):
                Add($"{command.Kind} {command.Service}: {command.Result}");
                break;
        }
    }
}
