namespace Quorate.Scheduler.Core.Placement;

/// <summary>One step in renaming a service. Each changes one record, so that either record may change in between.</summary>
internal abstract record RenameStep
{
    private RenameStep()
    {
    }

    /// <summary>The new name takes over the running resources of the old name, on the node that has them.</summary>
    public sealed record TakeOver(ServiceRecord Old, Hold Place) : RenameStep;

    /// <summary>The new name gets the state of the old name, and starts like any service if that state allows it.</summary>
    public sealed record Inherit(ServiceRecord Old) : RenameStep;

    /// <summary>The old name has handed its resources over, and is marked as removed.</summary>
    public sealed record Retire : RenameStep;
}
