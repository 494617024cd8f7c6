namespace Quorate.Contracts.V1;

/// <summary>Asks an executor whether it runs services. It responds with <see cref="CopiesSearched"/>. Repeated if lost.</summary>
public sealed record SearchForCopies
{
    public required SearchRequest Search { get; init; }
}
