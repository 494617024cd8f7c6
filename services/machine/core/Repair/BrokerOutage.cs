namespace Quorate.Machine.Core.Repair;

/// <summary>A period in which no broker works.</summary>
/// <param name="Since">When the wait for a new formation began.</param>
/// <param name="Peers">The most other servers that have been up at once.</param>
internal sealed record BrokerOutage(TimeSpan Since, int Peers)
{
    /// <summary>The wait begins again when a server returns, since its broker may be the one that the others wait for.</summary>
    public static BrokerOutage Continue(BrokerOutage? outage, TimeSpan now, int peers) =>
        outage is null || peers > outage.Peers ? new(now, peers) : outage;
}
