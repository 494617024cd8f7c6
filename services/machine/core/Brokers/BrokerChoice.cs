using System.Globalization;
using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Core.Brokers;

/// <summary>The keys in etcd that name the active broker. A wrong choice loses messages, and never affects a lease.</summary>
/// <param name="Keys">Of <see cref="Scope"/>.</param>
/// <param name="Servers">Those that have joined.</param>
internal sealed record BrokerChoice(PatroniKeys Keys, string[] Servers)
{
    public const string Scope = "quorate-brokers";

    private const string ActiveKey = "active";

    /// <summary>One server must not suffice: two that cannot reach each other would take turns.</summary>
    private const int ComplaintsMin = 2;

    /// <summary>Null if no server has been chosen, or that server was removed.</summary>
    public string? Active => Servers.Contains(Keys.ValueOf(ActiveKey)) ? Keys.ValueOf(ActiveKey) : null;

    /// <summary>Identifies the choice, so that a complaint does not count against a later one.</summary>
    public string Term => Keys.RevisionOf(ActiveKey).ToString(CultureInfo.InvariantCulture);

    /// <summary>What a server writes; null if nothing.</summary>
    /// <param name="self">The server.</param>
    /// <param name="complains">The active broker fails its tests.</param>
    /// <param name="isReady">Its own broker can become active.</param>
    public KeyChange? Decide(string self, bool complains, bool isReady)
    {
        string[] against = [.. Servers.Where(server => server == self ? complains : HasComplained(server))];
        return isReady && Active != self && (Active is null || against.Contains(Active) || against.Length >= ComplaintsMin) ? Activate(self)
            : Active is not null && complains != HasComplained(self) ? Write(ComplaintKey(self), complains ? Term : "")
            : null;
    }

    public KeyChange Activate(string server) => Write(ActiveKey, server);

    private static string ComplaintKey(string server) => $"complaints/{server}";

    private bool HasComplained(string server) => Keys.ValueOf(ComplaintKey(server)) == Term;

    private KeyChange Write(string key, string value) => new([(ActiveKey, Keys.RevisionOf(ActiveKey))], [(key, value)]);
}
