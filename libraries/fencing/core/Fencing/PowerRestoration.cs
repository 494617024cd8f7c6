namespace Quorate.Quorum.Core.Fencing;

/// <summary>What to do about a machine to which this process has sent a power-off.</summary>
internal enum PowerAction
{
    Wait,
    SwitchOn,
    Forget,
}

/// <summary>
/// Decides when power is restored without the database (rule S6). The quorum replicas and a pair each keep their own file. A power-off
/// that failed or was cancelled counts too, because the device may have carried it out.
/// </summary>
internal readonly record struct PowerRestoration
{
    /// <summary>An operator has started the cluster without the machine, and wants it to stay off.</summary>
    public bool IsKeptOff { get; init; }

    /// <summary>The cluster works, and finishes the fence from its row in the database.</summary>
    public bool IsResumed { get; init; }

    /// <summary>The device is in use, or its settings are not known yet.</summary>
    public bool IsDeviceUnavailable { get; init; }

    /// <summary>A takeover may still depend on finding the machine off.</summary>
    public bool AwaitsProof { get; init; }

    /// <summary>This process is stopping, and no other would switch the machine on.</summary>
    public bool IsLastChance { get; init; }

    public PowerAction Decide() => this switch
    {
        { IsKeptOff: true } or { IsResumed: true } => PowerAction.Forget,
        { IsDeviceUnavailable: true } or { AwaitsProof: true, IsLastChance: false } => PowerAction.Wait,
        _ => PowerAction.SwitchOn,
    };
}
