namespace Quorate.Contracts.V1;

/// <summary>Tells an executor to stop services that it reports as <see cref="NodeInventory.Unmanaged"/>. There is no response.</summary>
public sealed record StopCopies
{
    public required IReadOnlyList<ServiceName> Services { get; init; }
}
