using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Publishes the failures of running services.</summary>
internal sealed class FailureReporter(
    SessionParts parts, GuardReport.Hello greeting, OperationStore store, AgentReports reports, LeaseKeeper lease)
{
    /// <summary>Begins the trace of the recovery, unless the failure is already part of a trace.</summary>
    public void Report(ServiceName service, long epoch, string resource, int? exitCode, string detail, bool needsAnotherNode)
    {
        // During a database outage the report would wait in a queue, and could later restart a daemon that responds again.
        if (RequestCheck.IsLabel(resource) && !lease.Current.PermitsStartAt(parts.Clock.Now))
        {
            return;
        }

        using Activity? span = Traces.Begin($"status failed {resource}", Traces.Here);
        span?.SetTag("quorate.service", service.Value).SetTag("quorate.reason", detail);
        reports.Of(service).StatusFailed(resource, exitCode, detail);
        parts.Bus.Publish(new ServiceStatusFailed
        {
            Service = service,
            Epoch = store.Find(service)?.Order is { } later && ContinuesRun(later.Action) ? later.Epoch : epoch,
            Node = greeting.Node,
            Incarnation = greeting.Incarnation,
            Resource = resource,
            ExitCode = exitCode,
            Detail = detail,
            WorkedMillisecondsAgo = (long?)reports.Of(service).SinceWorked(resource)?.TotalMilliseconds,
            NeedsAnotherNode = needsAnotherNode,
        });
    }

    private static bool ContinuesRun(NodeAction action) =>
        action is NodeAction.Convalesce or NodeAction.Condstop or NodeAction.Condstart or NodeAction.Migrate;
}
