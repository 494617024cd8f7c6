namespace Quorate.Contracts.V1;

/// <summary>An executor's response to <see cref="InspectNode"/>. Any scheduler may receive it.</summary>
public sealed record NodeInspected
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    public required NodeInspection Inspection { get; init; }

    /// <summary>Successful actions with output that the node has not reported yet.</summary>
    public IReadOnlyList<AgentRun>? Runs { get; init; }
}
