using System.Text.Json.Serialization;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>What an operator may ask of one service.</summary>
/// <remarks>Source: clusvcadm(8); rgmanager.md 3.5.</remarks>
[JsonConverter(typeof(LowerCaseEnumConverter<CommandKind>))]
public enum CommandKind
{
    Enable,
    Disable,
    Stop,
    StopHold,
    Restart,
    Relocate,
    Migrate,
    Freeze,
    Unfreeze,
    Convalesce,
    ConfirmStopped,
    Unpark,
    Ban,
    Unban,
    RestartResource,
}

internal static class CommandKinds
{
    /// <summary>True for a command about where a service runs. In a clone, only the primary can move.</summary>
    public static bool IsAboutLocation(this CommandKind kind) =>
        kind is CommandKind.Relocate or CommandKind.Migrate or CommandKind.Ban or CommandKind.Unban;
}
