namespace Quorate.Contracts.Commands;

/// <summary>What a command does, as far as <see cref="CommandAccess"/> is concerned.</summary>
internal enum CommandPermission
{
    /// <summary>It can run programs as root, stop the cluster or give a service two owners.</summary>
    Administers,

    /// <summary>It starts, stops, moves or freezes one service.</summary>
    ControlsService,

    /// <summary>It can move any service.</summary>
    Drains,
}
