using System.Collections.Immutable;
using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Quorum.Service.Failsafe;

/// <inheritdoc cref="FailsafeFiles"/>
internal interface IFailsafeFiles
{
    string? ReadId();
    ImmutableArray<KnownLease> ReadLeases();
    Task WriteLeasesAsync(ImmutableArray<KnownLease> leases);
    Task ClearLeasesAsync();
}
