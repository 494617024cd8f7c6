using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;

namespace Quorate.Executor.Service.Operations;

/// <remarks>Following a newer configuration where the service runs. Source: rgmanager.md 2.9.</remarks>
internal sealed partial class ServiceActor
{
    /// <inheritdoc cref="InventoryEntry.FailedResource"/>
    public string? FailedResource => _checks?.FailedResource;

    /// <inheritdoc cref="InventoryEntry.Degradation"/>
    public string? Degradation => _checks?.Degradation;

    /// <inheritdoc cref="InventoryEntry.CheckResult"/>
    public string? CheckResult => _checks?.Result;

    private ChangedUnits Changes { get; } = new();

    /// <summary>Checks a unit at once if it belongs to this service. A check that is in progress ends first.</summary>
    public void NoteChange(string unit)
    {
        if (_checks?.Units.Contains(unit) == true)
        {
            Changes.Add(unit);
        }
    }

    private async Task<OperationResult> CondstopAsync(OperateService order, CancellationToken cancellation)
    {
        (ChangeLookup change, LocalTree? local) = await ChangeAsync(order, cancellation);
        if (change.Delta is not { } delta || local is null)
        {
            return Unchanged(change.Problem);
        }

        if (delta.Kept is not { } kept)
        {
            return Unchanged("the service itself changed: it has to be stopped as a whole");
        }

        (ImmutableHashSet<string> unproven, ImmutableHashSet<string> idle) = (_checks?.Unproven ?? [], _checks?.NotExpected ?? []);
        _checks = null;
        LocalTree left = local.With(kept, local.ConfigurationDigest, local.ConfigurationVersion, order.Node);
        OperationResult result = await context.Runner.CondstopAsync(order, delta.Down, left, LetGo, cancellation);
        if (result.Outcome == OperationOutcome.Succeeded)
        {
            _local = left;
        }

        // One that failed is about to be stopped as a whole; until then it is checked as it was, so that nothing depends on that order's arrival.
        BeginChecks();
        _checks?.Unproven = unproven;

        // If only resources that were left stopped cannot be verified, stopping the healthy ones would gain nothing.
        bool isHarmless = !delta.Down.IsEmpty && delta.Down.All(operation => idle.Contains(operation.Node.Label));
        return result.Outcome == OperationOutcome.Failed && isHarmless ? Unchanged(result.Detail) : result;
    }

    private async Task<OperationResult> CondstartAsync(OperateService order, CancellationToken cancellation)
    {
        if (order.RenamedFrom is { } old)
        {
            return await TakeOverAsync(order, old, cancellation);
        }

        (ChangeLookup change, LocalTree? local) = await ChangeAsync(order, cancellation);
        if (change is not { Delta: { } delta, Tree: { } tree, Additions: { } additions } || local is null)
        {
            return Unchanged(change.Problem);
        }

        LocalTree wanted = local.With(tree, order.ConfigurationDigest, order.ConfigurationVersion, order.Node);
        bool isRename = !delta.Down.IsEmpty;
        if (isRename && await context.Runner.Renames.ObstacleAsync(service, local, wanted, cancellation) is { } obstacle)
        {
            return Unchanged($"{delta.Down[0].Node.Label} has to be stopped first: {obstacle}");
        }

        ImmutableHashSet<string> unproven = _checks?.Unproven ?? [];
        _checks = null;
        OperationResult result =
            await context.Runner.CondstartAsync(order, isRename ? [] : delta.Up, additions, wanted, () => _local = wanted, cancellation);
        if (result.Outcome == OperationOutcome.Succeeded && !isRename)
        {
            context.LeftStopped(service, [.. result.LeftStopped ?? []]);
            unproven = unproven.Union(additions.Dispensable);
        }

        BeginChecks();
        _checks?.Unproven = unproven;
        if (result.Outcome == OperationOutcome.Succeeded)
        {
            await context.Exports.RecoverReleasedLocksAsync(service, cancellation);
        }

        return result;
    }

    /// <summary>Takes over the resources of the service's old name. That name's actor does the work, between its own operations.</summary>
    private async Task<OperationResult> TakeOverAsync(OperateService order, ServiceName oldName, CancellationToken cancellation)
    {
        TreeLookup lookup = await context.Trees.FindAsync(order, cancellation);
        if (lookup.Tree is not { } tree)
        {
            return Unchanged(lookup.Problem);
        }

        if (MayRun || context.Actors.GetValueOrDefault(oldName) is not { MayRun: true } old)
        {
            return Unchanged(MayRun ? "it may run here already" : $"{oldName} does not run here");
        }

        LocalTree wanted = LocalTree.Of(tree, order) with { StartEpoch = order.Epoch };
        TaskCompletionSource<Task<string?>> turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool isQueued = old.TryAdd(context.Stops, ended =>
        {
            Task<string?> renaming = old.HandOverAsync(order, wanted, this, ended);
            turn.SetResult(renaming);
            return renaming;
        });
        if ((isQueued ? await await turn.Task.WaitAsync(cancellation) : $"{oldName} is busy") is { } refusal)
        {
            return Unchanged(refusal);
        }

        BeginChecks();
        return new OperationResult { Outcome = OperationOutcome.Succeeded, IsRunning = true, Detail = $"renamed from {oldName}" };
    }

    /// <summary>Returns the reason for a refusal, or null. Afterwards this name has no resources, and a stop of it runs no agent.</summary>
    private async Task<string?> HandOverAsync(
        OperateService order, LocalTree wanted, ServiceActor successor, CancellationToken cancellation)
    {
        if (!MayRun || _local is not { } local)
        {
            return $"{service} does not run here";
        }

        if ((await context.Runner.Renames.ObstacleAsync(service, local, wanted, cancellation)
            ?? await context.Runner.Renames.JournalAsync(order, wanted, cancellation)) is { } refusal)
        {
            return refusal;
        }

        // The successor first, so that a shared file system is never without a user.
        successor.TakeStarted(wanted);
        (_checks, _local) = (null, local with { Tree = null, Stop = [], Monitor = [], MountPoints = [] });
        Volatile.Write(ref _mayRun, false);
        return null;
    }

    private async Task<(ChangeLookup Change, LocalTree? Local)> ChangeAsync(OperateService order, CancellationToken cancellation) => MayRun && _local is { } local
        ? (await context.Trees.FindChangeAsync(order, local, context.WasLeftStopped(service), cancellation), local)
        : (new ChangeLookup(null, null, "it does not run here"), null);

    private static OperationResult Unchanged(string problem) => new() { Outcome = OperationOutcome.Refused, Detail = problem };
}
