using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Health;

/// <summary>What the checks of a service have shown. Every command that waits for a service to work uses this (decision 0052).</summary>
internal sealed record CheckHistory
{
    /// <summary>A <see cref="CheckResult"/>. A failure outlasts the recovery, so that no observer misses it.</summary>
    public string? Result { get; init; }

    /// <summary>It was stopped as planned while a node was drained, and has not passed its checks since.</summary>
    public bool IsDisplaced { get; init; }

    /// <summary>The description of the failure.</summary>
    public string? Cause { get; init; }

    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>The digest of the configuration with which it failed.</summary>
    public string? FailedWith { get; init; }

    public bool HasFailedSince(DateTimeOffset time) => Result == CheckResult.Failed && FailedAt >= time;

    /// <summary>A start that is repeated after it has failed on all nodes counts as a failure too.</summary>
    public static string? ShownFor(ServiceRecord record) =>
        record is { DisabledFor: not null } or { StartFailures: > 0, State: ServiceState.Starting or ServiceState.Stopping }
            ? CheckResult.Failed : record.Checks?.Result;

    public static bool IsNews(ServiceRecord record, string? reported) =>
        reported != record.Checks?.Result && (reported, record.Checks?.Result) is not (CheckResult.Pending, CheckResult.Failed);

    /// <summary>Takes the report of a started service's owner. It is null while the owner runs no checks.</summary>
    public static void Note(Draft draft, string? reported)
    {
        ServiceRecord service = draft.Next;
        if (!IsNews(service, reported))
        {
            return;
        }

        if (reported == CheckResult.Failed)
        {
            NoteFailure(draft, service.Degradation ?? $"a check failed on {service.Owner}");
            return;
        }

        bool hasPassed = reported == CheckResult.Passed;
        draft.Next = service with
        {
            Checks = new() { Result = reported, IsDisplaced = reported == CheckResult.Pending && service.Checks is { IsDisplaced: true } },
            RanOn = hasPassed ? service.RanOn?.PassedOn(service.Owner) : service.RanOn,
        };
        if (hasPassed)
        {
            Workflows.FailingCheckWorkflow.End(draft);
        }

        if (hasPassed && draft.Situation.Definition is { InClone: not null } or { Hosts.IsEmpty: false })
        {
            // The next instance of a rolling edit may be waiting.
            draft.SeekSweep();
        }
    }

    public static void NoteFailure(Draft draft, string cause) => draft.Next = draft.Next with
    {
        Checks = new()
        {
            Result = CheckResult.Failed, IsDisplaced = draft.Next.Checks is { IsDisplaced: true }, FailedAt = draft.Situation.Now,
            FailedWith = draft.Next.RunsBy, Cause = cause,
        },
        RanOn = draft.Next.RanOn?.AfterFailure(),
    };

    /// <summary>After a change of state. A planned stop also ends a failure.</summary>
    public CheckHistory In(ServiceState state, MembershipView membership) =>
        Result == CheckResult.Failed && state is not (ServiceState.Stopping or ServiceState.Disabled) ? this
        : new() { IsDisplaced = IsDisplaced || (state == ServiceState.Stopping && membership.Nodes.Any(node => node.IsDrained)) };
}
