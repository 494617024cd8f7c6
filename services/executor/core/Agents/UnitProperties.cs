namespace Quorate.Executor.Core.Agents;

/// <summary>The output of <c>systemctl show</c> for one unit.</summary>
/// <param name="Name">The name by which the unit was requested.</param>
/// <param name="Text">One <c>PROPERTY=VALUE</c> on each line.</param>
internal sealed record UnitProperties(string Name, string Text)
{
    /// <summary>The properties that the members of this type read.</summary>
    public const string Standard = "Names,ActiveState,TasksCurrent,ControlGroup,Job,Accept,AllowIsolate,UnitFileState,ConsistsOf,"
        + "BoundBy,PropagatesStopTo,TriggeredBy,UpheldBy,RequiredBy,WantedBy,OnFailureOf,OnSuccessOf";

    public bool IsStopped => SystemdUnit.Judge(Text) == ResourceRunState.NotRunning;

    public bool IsEnabled => Values("UnitFileState") is ["enabled" or "enabled-runtime"];

    /// <summary>True if the unit's only purpose is to start another.</summary>
    public bool IsTrigger => Name.Split('.')[^1] is "socket" or "timer" or "path" or "automount";

    /// <summary>True for a target that represents a stage of the boot.</summary>
    public bool IsBootTarget => Name.Split('.') is [var stage, "target"] && (Values("AllowIsolate") is ["yes"] || stage is "default"
        or "multi-user" or "basic" or "sysinit" or "sockets" or "timers" or "paths" or "local-fs" or "remote-fs");

    /// <summary>For a socket that starts a service for each connection, the pattern of their names; otherwise null.</summary>
    public string? ConnectionPattern => Values("Accept") is ["yes"] ? $"{Name[..Name.LastIndexOf('.')].Split('@')[0]}@*.service" : null;

    /// <summary>The units that belong to this one and stop with it.</summary>
    public string[] Parts => Values("ConsistsOf", "BoundBy", "PropagatesStopTo");

    /// <summary>The units that cannot run without this one.</summary>
    public string[] Dependents => Values("RequiredBy");

    /// <summary>The units that can start this one at any time while they are active.</summary>
    public string[] Activators => Values("TriggeredBy", "UpheldBy");

    /// <summary>The units that start this one when they start or end.</summary>
    public string[] Requesters => Values("WantedBy", "RequiredBy", "BoundBy", "OnFailureOf", "OnSuccessOf");

    /// <summary>The words of the given properties. systemctl quotes a name that contains a backslash, and doubles the backslash.</summary>
    public string[] Values(params string[] properties) =>
    [
        .. from line in Text.Split('\n')
           let pair = line.Split('=', 2)
           where pair.Length == 2 && properties.Contains(pair[0])
           from word in pair[1].Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)
           select word.Trim('"').Replace(@"\\", @"\", StringComparison.Ordinal),
    ];
}
