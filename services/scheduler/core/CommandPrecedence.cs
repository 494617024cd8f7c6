namespace Quorate.Scheduler.Core;

/// <summary>The order of a plan and a command that was accepted before it.</summary>
internal static class CommandPrecedence
{
    /// <summary>True for a command that can forbid a start or a move. Any other must not delay a recovery.</summary>
    /// <remarks>A plain stop follows the plan, because the node transition that caused the plan would undo it.</remarks>
    public static bool PrecedesPlan(CommandKind kind) =>
        kind is CommandKind.Disable or CommandKind.StopHold or CommandKind.Freeze or CommandKind.Ban;
}
