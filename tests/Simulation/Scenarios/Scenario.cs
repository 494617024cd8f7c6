using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Scenarios;

/// <summary>
/// Replays the steps of a transcript on a settled cluster, without random delays. Lines that begin with <c>#</c> are comments, a line
/// <c>with OPTION...</c> alters the cluster, and <c>SECONDS $ STEP</c> is a step of <see cref="ScenarioSteps"/>. All else is output.
/// </summary>
internal sealed class Scenario
{
    private const int Ttl = 3_000;
    private const int SettledAt = 10_000;

    private readonly World _world;
    private readonly List<string> _lines;

    private Scenario(string[] recorded, Mutation mutation)
    {
        _lines = [.. recorded.TakeWhile(line => line is ['#', ..] or ['w', ..])];
        string[] options = _lines.Find(line => line[0] == 'w')?.Split(' ') ?? [];
        _world = new World(seed: 0, mutation, hasSlowEvaluators: false, transcript: null)
        {
            Chance = new Chance(seed: null), HasSearch = true, HasFailsafe = !options.Contains("no-failsafe"),
        };
        SimulatedCluster cluster = new(_world, new ClusterSetup(
            RandomConfiguration.Fixed(options.Contains("fence-devices"), options.Contains("guest")), !options.Contains("no-reboot"), Ttl, 3));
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

    public static (IReadOnlyList<string> Transcript, IReadOnlyList<string> Violations) Play(string[] recorded, Mutation mutation)
    {
        Scenario played = new(recorded, mutation);
        return (played._lines, played._world.Violations);
    }

    private void Add(string line) => _lines.Add(string.Create(CultureInfo.InvariantCulture, $"{(_world.Now - SettledAt) / 1000m,5:F1} {line}"));

    private void Describe(object? before, object after)
    {
        switch (before, after)
        {
            case (NodeLeases old, NodeLeases next):
                foreach (LeaseRow row in next.Rows.Where(row => old.Find(row.Incarnation)?.State != row.State))
                {
                    Add(row.State == LeaseState.Live ? $"{row.Incarnation} joins" : $"{row.Incarnation} is {row.State}: {row.Reason}");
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
            case (CommandRow { Answers: 0 }, CommandRow { Answers: 1 } command):
                Add($"{command.Kind} {command.Service}: {command.Result}");
                break;
        }
    }
}
