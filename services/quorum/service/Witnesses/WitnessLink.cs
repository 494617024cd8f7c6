using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;

namespace Quorate.Quorum.Service.Witnesses;

/// <summary>Holds a server's <see cref="WitnessStanding"/>. It stays empty where there is no witness.</summary>
internal sealed class WitnessLink(ReplicaView view, ReplicaTiming timing)
{
    private readonly Lock _gate = new();
    private volatile WitnessStanding _standing = WitnessStanding.None;

    /// <summary>True while a briefing should not wait for its interval.</summary>
    public bool IsUrgent => _standing is { AwaitsReports: true } or { HasNews: true };

    public Briefing Brief(PeerReport own, TimeSpan now) => _standing.Brief(own, now);

    public WitnessStanding Observe(Reading reading, FailsafeLedger ledger, ClusterConfiguration configuration)
    {
        lock (_gate)
        {
            return _standing =
                _standing.WithReading(reading, ledger, view.Highest, timing.Current.Ttl, configuration.Fencing.PostFailDelay);
        }
    }

    public void Take(Briefing briefing, WitnessReport report, TimeSpan now)
    {
        lock (_gate)
        {
            WitnessStanding before = _standing;
            _standing = before.WithReport(report, now) with { Told = briefing.Tick ?? before.Told };
            view.Note(_standing.Remembered);
            if ((before.AwaitsReports && !_standing.AwaitsReports) || before.Session != _standing.Session)
            {
                view.Kick();
            }
        }
    }
}
