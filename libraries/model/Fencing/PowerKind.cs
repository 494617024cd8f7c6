namespace Quorate.Model.Fencing;

/// <summary>Whether a machine that a power device reports as off can still have its memory, which <c>on</c> would resume.</summary>
internal enum PowerKind
{
    /// <summary>An outlet, a container, or an agent that does not say in which state it has found the machine.</summary>
    Plain,

    /// <summary>A management controller or the like, to which a hibernated machine is off.</summary>
    Board,

    /// <summary>It reports a suspended or saved guest as off.</summary>
    Hypervisor,
}
