using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Drill;

/// <summary>Recognizes the commands of others and the failovers during a drill, which the drill must not undo.</summary>
internal static class ForeignMoves
{
    /// <summary>True if the command has taken the service from the node that it had before the drill, or is about to.</summary>
    /// <param name="command">One of the service's commands.</param>
    /// <param name="before">The service before the drill.</param>
    /// <param name="began">The start of the drill on the cluster's clock, if known.</param>
    public static bool Includes(OperationView command, ServiceView before, DateTimeOffset? began) =>
        command is { IsRefused: false, Command: "relocate" or "migrate" or "ban" or "disable" or "stop" or "stop-hold" }
        && !command.RequestId.StartsWith(DrillStep.RequestPrefix, StringComparison.Ordinal)
        && command.Owner != before.Owner && !(command.AnsweredAt <= before.Since) && !(command.AnsweredAt < began);

    /// <summary>True if the service has failed on the node that it had before the drill.</summary>
    public static bool IsFailure(TransitionView step, NodeName home, DateTimeOffset? began) =>
        step is { From: ServiceState.Started, To: ServiceState.Recoverable } && step.Owner == home && step.At > began;
}
