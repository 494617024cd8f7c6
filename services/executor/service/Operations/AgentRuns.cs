using System.Diagnostics;
using System.Diagnostics.Metrics;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Clones;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Executor.Service.Exports;
using Quorate.Executor.Service.Guard;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Telemetry.Metrics;
using Quorate.Hosting.Telemetry.Tracing;

namespace Quorate.Executor.Service.Operations;

/// <summary>
/// Runs agents through the guard; each run is measured and, where it is part of a recorded operation, a span. Around an NFS export its
/// clients are brought up to date.
/// </summary>
internal sealed class AgentRuns(GuardClient guard, Instruments instruments, ExportHandshake exports, AgentReports reports, FactStore facts)
{
    private readonly Histogram<double> _durations = instruments.Histogram(MetricCatalogue.AgentDuration);

    /// <summary>Null under a guard that cannot run clones.</summary>
    public CloneActions? Clones { get; init; }

    /// <inheritdoc cref="GuardClient.RunAsync"/>
    public Task<AgentResult> RunAsync(ServiceName service, AgentInvocation run, CancellationToken cancellation) =>
        RunAsync(service, run, isPeriodic: false, cancellation);

    /// <summary>As above. In a periodic check, "not running" is reported as a failure.</summary>
    public async Task<AgentResult> RunAsync(ServiceName service, AgentInvocation run, bool isPeriodic, CancellationToken cancellation)
    {
        await exports.BeforeAsync(service, run, cancellation);
        AgentResult result = await MeasuredAsync(service, run with { Facts = facts.Of(service, run.Resource) }, isPeriodic, cancellation);
        if (result.Facts is { } learned)
        {
            facts.Merge(service, run.Resource, learned);
        }

        await exports.AfterAsync(service, run, result, cancellation);
        return result;
    }

    private Task<AgentResult> ExecuteAsync(ServiceName service, AgentInvocation run, CancellationToken cancellation) =>
        RequestProbe.Handles(run) ? RequestProbe.RunAsync(run, cancellation)
        : run.InClone is not { } clone
            ? run.HasTools && Clones is not null ? WithToolsAsync(Clones.Exchange, service, run, cancellation)
                : guard.RunAsync(service, run, cancellation)
        : Clones?.ActAsync(new(service, run, clone, cancellation))
            ?? Task.FromResult(new AgentResult { End = AgentEnd.Missing, NeverStarted = true, Reason = "this guard cannot run clones" });

    /// <summary>The schedulers get the attributes that a start or a probe has set before they get its result.</summary>
    private async Task<AgentResult> WithToolsAsync(
        AttributeExchange exchange, ServiceName service, AgentInvocation run, CancellationToken cancellation)
    {
        exchange.Update(attributes =>
            run.Action == "start" ? attributes.WriteOwn(AttributeNames.Unsupported + CloneRuns.IdOf(run), null) : attributes);
        long sent = exchange.View.Sequence;
        AgentResult result = await guard.RunAsync(service, run, cancellation);
        exchange.Update(static attributes => attributes);
        if (exchange.View.Sequence != sent && run.Action != "stop" && !CloneRuns.IsPeriodic(run) && !cancellation.IsCancellationRequested)
        {
            await exchange.FlushAsync(CancellationToken.None);
        }

        return result;
    }

    private async Task<AgentResult> MeasuredAsync(ServiceName service, AgentInvocation run, bool isPeriodic, CancellationToken cancellation)
    {
        using Activity? span = Traces.Within($"agent {run.Action} {run.Resource}");
        span?.SetTag("quorate.service", service.Value);
        ResourceTracker tracker = reports.Of(service);
        tracker.Begin(run);
        AgentResult result = tracker.End(run, await ExecuteAsync(service, run, cancellation), isPeriodic);
        string outcome = AgentMeaning.Outcome(run, result);
        _durations.Record(
            result.DurationMilliseconds / 1000.0,
            Instruments.Tags(MetricCatalogue.AgentDuration, run.Resource.Split(':')[0], run.Action, outcome));
        span?.SetTag("quorate.outcome", outcome).SetTag("quorate.exit_code", result.ExitCode).SetTag("quorate.duration_ms", result.DurationMilliseconds);
        span?.SetStatus(AgentMeaning.IsExpected(outcome) ? ActivityStatusCode.Ok : ActivityStatusCode.Error, result.Reason);
        return result;
    }
}
