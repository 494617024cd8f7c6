using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Runs a cluster until it rests. There is no sweep and no deadline, so every step must ask for the next.</summary>
internal sealed class Playback(Cluster cluster)
{
    private const int RoundsMax = 100;

    private readonly SortedSet<ServiceName> _wanted = [];
    private bool _isSweepWanted;

    /// <summary>The stops, starts and migrations of each round. Those of one round run at the same time and are joined by " + ".</summary>
    public List<string> Steps { get; } = [];

    public List<Effect.Answer> Answers { get; } = [];

    /// <summary>Operations that fail, named as in <see cref="Steps"/>.</summary>
    public HashSet<string> Failing { get; } = [];

    /// <summary>Operations that never end.</summary>
    public HashSet<string> Hanging { get; } = [];

    public Playback Command(string service, CommandKind kind, string? node = null) => After(cluster.Command(service, kind, node));

    public Playback After(Decision decision)
    {
        Note(decision);
        return Run();
    }

    public Playback Run(PlacementEvent? cause = null)
    {
        for (int round = 0; round < RoundsMax; round++)
        {
            Evaluate(round == 0 ? cause : null);
            if (_wanted.Count == 0 && !_isSweepWanted && !EndOperations())
            {
                return this;
            }
        }

        throw new InvalidOperationException($"the cluster does not come to rest: {string.Join(", ", Steps)}");
    }

    private static string Text(ServiceRecord record, PendingOperation pending) =>
        $"{pending.Action.ToString().ToLowerInvariant()} {record.Name.Name} "
        + (pending.Action == NodeAction.Migrate ? pending.Peer : pending.Node)?.Value;

    private void Evaluate(PlacementEvent? cause)
    {
        PlacementEvent?[] causes =
            [cause, new PlacementEvent.ServicesNeedPlacement([.. _wanted]), _isSweepWanted ? new PlacementEvent.Sweep() : null];
        _wanted.Clear();
        _isSweepWanted = false;
        foreach (ServicePlan plan in causes.OfType<PlacementEvent>().SelectMany(each => cluster.Plan(each).Services)
            .DistinctBy(plan => plan.Service).ToList())
        {
            Note(cluster.Keep(plan.Service.Value, Lifecycle.Apply(cluster.Situation(plan.Service.Value), plan)));
        }
    }

    private bool EndOperations()
    {
        List<(ServiceName Service, NodeAction Action, string Text)> sent =
        [
            .. from record in cluster.Records.Values
               where record.Pending is { Attempt: > 0 } && !Hanging.Contains(Text(record, record.Pending))
               orderby record.Name
               select (record.Name, record.Pending!.Action, Text(record, record.Pending)), // there: the condition above
        ];
        string[] shown =
            [.. sent.Where(each => each.Action is NodeAction.Stop or NodeAction.Start or NodeAction.Migrate).Select(each => each.Text)];
        Steps.AddRange(shown.Length > 0 ? [string.Join(" + ", shown)] : []);
        foreach ((ServiceName service, NodeAction action, string text) in sent)
        {
            Note(Failing.Contains(text)
                ? cluster.Ends(service.Value, OperationOutcome.Failed, isRunning: true, exitCode: action == NodeAction.Migrate ? 150 : 1)
                : cluster.Ends(service.Value, OperationOutcome.Succeeded, isRunning: action == NodeAction.Start));
        }

        return sent.Count > 0;
    }

    private void Note(Decision decision)
    {
        Answers.AddRange(decision.Effects.OfType<Effect.Answer>());
        _wanted.UnionWith(decision.Effects.OfType<Effect.NeedsPlacement>().SelectMany(effect => effect.Services));
        _isSweepWanted |= decision.SeeksSweep();
    }
}
