using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Successors;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>Decides when successors are reviewed. Any evaluation withdraws them, but only a sweep appoints them.</summary>
internal sealed class SuccessorReview
{
    /// <summary>For each owner, what its services were when a review last changed nothing. An idle cluster scores no node.</summary>
    private readonly Dictionary<NodeName, (long Generation, string Digest, int Count, long Versions)> _reviewed = [];

    /// <param name="input">With the records as this evaluation has changed them.</param>
    /// <param name="isSweep">True if the evaluation has loaded all services.</param>
    /// <param name="now">The time of day.</param>
    public List<(ServiceName Service, ServiceEvent.SuccessorChosen Choice)> Find(EvaluationInput input, bool isSweep, DateTimeOffset now)
    {
        PlacementSituation situation = input.Situation(now);
        SuccessorPlanner planner = new(situation);
        List<(ServiceName Service, ServiceEvent.SuccessorChosen Choice)> changes = [];
        foreach (ServiceRecord record in situation.Services
            .Where(record => record.Successor is { Withdrawal: null } && !situation.Parked.Contains(record.Name)))
        {
            if ((input.SuccessorObjection is { } objection ? new(null, objection) : planner.FindWithdrawal(record)) is { } withdrawal)
            {
                changes.Add((record.Name, withdrawal));
            }
        }

        // A new membership can mean a takeover, which must not wait for this.
        if (changes.Count > 0 || !isSweep || input is { IsMembershipNew: true } or { SuccessorObjection: not null })
        {
            return changes;
        }

        foreach (IGrouping<NodeName, StoredService> owned in input.Services
            .Where(row => row is { Parked: null, Record.State: ServiceState.Started }
                && situation.Membership.OfOwner(row.Record) == OwnerStanding.Online)
            .GroupBy(row => row.Record.Owner.GetValueOrDefault()))
        {
            var state = (input.Newest.Generation, input.Configuration.Digest, owned.Count(), owned.Sum(row => row.Version));
            if (_reviewed.GetValueOrDefault(owned.Key) != state)
            {
                int known = changes.Count;
                changes.AddRange(planner.Plan(owned.Key, [.. owned.Select(row => row.Record)]));
                _reviewed[owned.Key] = changes.Count == known && input.Changes.IsEmpty ? state : default;
            }
        }

        return changes;
    }
}
