using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Runs the <see cref="Planner"/>. If it throws, plans again without the services that cause the exception (rule S13).</summary>
/// <remarks>Those services are treated as parked, so they still count wherever they may run.</remarks>
internal static class FaultIsolatingPlanner
{
    /// <exception cref="Exception">The planner fails, and no single service causes that.</exception>
    public static PlacementPlan Plan(PlacementSituation situation, PlacementEvent cause)
    {
        try
        {
            return Planner.Plan(situation, cause);
        }
        catch (Exception)
        {
            // The planner does no I/O, so every exception is an internal error.
            ImmutableDictionary<ServiceName, Exception> broken = FindCauses(situation, cause);
            if (broken.IsEmpty)
            {
                throw;
            }

            PlacementPlan others = Planner.Plan(situation with { Parked = situation.Parked.Union(broken.Keys) }, cause);
            return others with { Services = [.. others.Services, .. FailCommands(situation, broken)], LeftOut = broken };
        }
    }

    /// <summary>Plans that fail the commands which wait for the placement of these services.</summary>
    private static IEnumerable<ServicePlan> FailCommands(
        PlacementSituation situation, ImmutableDictionary<ServiceName, Exception> broken) =>
        from record in situation.Services
        where broken.ContainsKey(record.Name)
        where record.AwaitsMigration || record is { AwaitsPlacement: true, Journey.RequestIds.IsEmpty: false }
        select new ServicePlan
        {
            Service = record.Name,
            Action = record.AwaitsMigration ? PlacementAction.Stay : PlacementAction.GiveUp,
            Node = record.Owner,
            Scores = [],
            Reason = $"an internal error prevents placement: {broken[record.Name].Message}",
        };

    /// <summary>The services for which the planner throws even if all others are parked.</summary>
    private static ImmutableDictionary<ServiceName, Exception> FindCauses(PlacementSituation situation, PlacementEvent cause)
    {
        ImmutableHashSet<ServiceName> all = [.. situation.Services.Select(record => record.Name)];
        ImmutableDictionary<ServiceName, Exception>.Builder broken = ImmutableDictionary.CreateBuilder<ServiceName, Exception>();
        foreach (ServiceName name in all.Where(name => !situation.Parked.Contains(name)).Order())
        {
            try
            {
                PlacementSituation alone = situation with { Parked = all.Remove(name) };
                Planner.Plan(alone, cause);
                // The event may reach this service only through a related one.
                Planner.Plan(alone, new PlacementEvent.ServicesNeedPlacement([name]));
            }
            catch (Exception failure)
            {
                broken[name] = failure;
            }
        }

        return broken.ToImmutable();
    }
}
