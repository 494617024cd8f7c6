namespace Quorate.Contracts.V1;

/// <summary>The result of an executor's periodic search. The next search replaces one that is lost.</summary>
public sealed record StraysSurveyed
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>Counted with <see cref="NodeInventory.Sequence"/>. A survey that a later inventory has overtaken is ignored.</summary>
    public required long Sequence { get; init; }

    public required StraySurvey Survey { get; init; }
}
