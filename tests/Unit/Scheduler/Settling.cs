using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Tests.Unit.Scheduler;

internal static class Settling
{
    /// <summary>Plays an event and all that follows from it, with every operation succeeding.</summary>
    public static void Settle(this Cluster cluster, PlacementEvent cause)
    {
        ForecastOutcome outcome = Forecast.Of(new ForecastInquiry
        {
            Situation = cluster.Placement,
            Causes = [cause],
            ChangeOf = record =>
            {
                cluster.Records[record.Name] = record;
                return cluster.Changes.GetValueOrDefault(record.Name);
            },
        });
        Assert.True(outcome.IsSettled);
        Assert.Empty(outcome.SetAside);
        foreach (ServiceRecord record in outcome.Services.Select(service => service.After))
        {
            cluster.Records[record.Name] = record;
        }
    }
}
