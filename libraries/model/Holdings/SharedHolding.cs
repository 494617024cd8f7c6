using Quorate.Contracts;

namespace Quorate.Model.Holdings;

/// <summary>A holding of one service that provably overlaps a holding of another service in the same configuration.</summary>
/// <param name="Own">The service's holding.</param>
/// <param name="Service">The other service.</param>
/// <param name="Other">The other service's holding.</param>
/// <param name="Overlap"><see cref="Overlap.Same"/> or <see cref="Overlap.Nested"/>.</param>
public sealed record SharedHolding(Holding Own, ServiceName Service, Holding Other, Overlap Overlap)
{
    /// <summary>True if the two services must not run on different nodes.</summary>
    public bool IsExclusive => Own.IsExclusive || Other.IsExclusive;
}
