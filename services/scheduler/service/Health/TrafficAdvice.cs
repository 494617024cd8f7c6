using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Bus;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Health;

/// <summary>Gathers what <see cref="Serving"/> needs from this scheduler's memory.</summary>
internal sealed class TrafficAdvice(
    QuorumReports reports, ConfirmationRecorder recorder, LastKnownState lastKnown, BusProbe bus, SchedulerTiming timing, TimeProvider time)
{
    public bool IsServing(ServiceView service) =>
        service.IsServing == true && !(time.GetUtcNow() < service.DoubtedUntil) && (service.Freshness == Freshness.Fresh || Holds(service));

    private bool Holds(ServiceView service) => Serving.Holds(new(
        Lag: Shorter(reports.ConfirmingFor(), recorder.Age ?? TimeSpan.MaxValue),
        Silence: Shorter(reports.SinceLeaseOf(service.Owner), bus.AliveFor),
        Ttl: timing.Sweep,
        KeepsServices: lastKnown.Nodes.Any(node => (service.Owner ?? node.Name) == node.Name && node.OnLeaseLoss != OnLeaseLoss.Stop),
        IsAnyLeaseExtended: reports.ExtendedNodes().Count > 0));

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
