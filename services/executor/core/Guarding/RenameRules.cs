using Quorate.Contracts.V1;

namespace Quorate.Executor.Core.Guarding;

/// <summary>How a guard moves the journal entry of a running service to a new name.</summary>
public static class RenameRules
{
    /// <summary>Why the rename may not take place; null if it may.</summary>
    /// <param name="old">The entry of the old name; null for none.</param>
    /// <param name="known">The entry of the new name; null for none.</param>
    /// <param name="begin">The request.</param>
    /// <param name="hasLease">True while the incarnation's lease holds.</param>
    public static string? Refuse(JournalEntry? old, JournalEntry? known, GuardRequest.Begin begin, bool hasLease) => old switch
    {
        _ when !hasLease => "there is no valid lease",
        _ when begin is not { Action: NodeAction.Condstart, Tree: not null } => "a rename must be a condstart with a tree",
        not { StartEpoch: > 0, IsStopProven: false } => $"{begin.RenamedFrom} does not run here",
        { Outcome: null } or { Action: NodeAction.Stop or NodeAction.Receive } => $"{old.Service} is starting or stopping",
        _ when old.Epoch >= begin.RenamedBelowEpoch => $"{old.Service} has had another operation since the rename was planned",
        _ when known is { IsStopProven: false } => $"{begin.Service} was not verified stopped since epoch {known.Epoch}",
        _ when begin.Epoch <= (known?.Epoch ?? 0) => $"epoch {begin.Epoch} of {begin.Service} is not new",
        _ => null,
    };

    /// <summary>The entry of the new name. No agent runs, so the operation has succeeded as soon as it is journaled.</summary>
    public static JournalEntry NewEntry(GuardRequest.Begin begin) => new()
    {
        Service = begin.Service,
        Epoch = begin.Epoch,
        Action = begin.Action,
        StartEpoch = begin.Epoch,
        Outcome = OperationOutcome.Succeeded,
        ConfigurationDigest = begin.ConfigurationDigest,
        ConfigurationVersion = begin.ConfigurationVersion,
        Tree = begin.Tree,
        Stop = begin.Stop,
        Monitor = begin.Monitor,
    };

    /// <summary>The entry of the old name afterwards. It lists no resource, so that a late stop of that name stops nothing.</summary>
    public static JournalEntry OldEntry(JournalEntry old) =>
        old with { IsStopProven = true, Tree = null, Stop = [], Monitor = [], Missing = [] };
}
