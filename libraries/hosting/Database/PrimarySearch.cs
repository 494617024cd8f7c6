using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Database;

/// <summary>How often a process probes the PostgreSQL servers.</summary>
/// <param name="Alarm">Is raised while the primary is missing or late. Without one, the servers are probed rarely.</param>
/// <param name="IsDetector">The primary is always probed often. A quorum replica does so for all processes of its machine.</param>
internal sealed record PrimarySearch(Alarm Alarm, bool IsDetector);
