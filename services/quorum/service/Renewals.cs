using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>The result of storing heartbeats.</summary>
/// <param name="Renewed">The rows that this statement renewed.</param>
/// <param name="Arbiter">The quorum state after it.</param>
/// <param name="Current">The current row of each node that sent one of the heartbeats, after it.</param>
internal sealed record Renewals(IReadOnlyList<LeaseRow> Renewed, ArbiterState Arbiter, IReadOnlyList<LeaseRow> Current);
