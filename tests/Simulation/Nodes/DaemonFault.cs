namespace Quorate.Tests.Simulation.Nodes;

internal enum DaemonFault
{
    None,

    /// <summary>Its start succeeds, and it exits soon after.</summary>
    Dies,

    /// <summary>Its start succeeds, and its checks never return.</summary>
    Hangs,

    /// <summary>Its start fails.</summary>
    Refuses,
}
