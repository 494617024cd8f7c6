namespace Quorate.Tests.Simulation.Clones;

/// <summary>What a promotion or a demotion does.</summary>
internal enum AgentFault
{
    /// <summary>It takes effect and returns success.</summary>
    Work,

    /// <summary>It returns an error, and has no effect.</summary>
    Fail,

    /// <summary>It never returns, and has no effect.</summary>
    Hang,

    /// <summary>It returns success, and has no effect.</summary>
    Lie,

    /// <summary>It returns an error. A promotion then takes effect some seconds later, and a demotion at once.</summary>
    Linger,
}
