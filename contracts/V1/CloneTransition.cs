namespace Quorate.Contracts.V1;

/// <summary>The change of a clone that an <see cref="OperateService"/> is a step of. Notifications describe the whole change.</summary>
public sealed record CloneTransition
{
    /// <summary>For a promotion: the node whose instance was demoted for it.</summary>
    public NodeName? Demoted { get; init; }

    /// <summary>For a demotion: the node whose instance is to be promoted next.</summary>
    public NodeName? Promoted { get; init; }

    /// <summary>True for the stop and the start of an instance that restarts.</summary>
    public bool Restarts { get; init; }
}
