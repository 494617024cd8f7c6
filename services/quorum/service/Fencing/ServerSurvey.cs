using Quorate.Hosting.Database;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>The machines on which the cluster's own database depends.</summary>
internal interface IServerSurvey
{
    /// <summary>The hosts of the database. A node with such a name is a server.</summary>
    IReadOnlyList<string> Servers { get; }

    /// <summary>Asks etcd on every voter but the target. Null if Quorate does not manage the database.</summary>
    /// <exception cref="IOException">This machine's member does not respond.</exception>
    Task<ServerFacts?> ReadAsync(string target, CancellationToken cancellation);
}

internal sealed class ServerSurvey(IDatabase database, ReplicaTiming timing, IPatroniStore? store = null) : IServerSurvey
{
    /// <summary>A command is surveyed inside its transaction, which the database ends if it is idle for long.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromSeconds(1);

    public IReadOnlyList<string> Servers { get; } =
        [.. (database as PostgresDatabase)?.Hosts.Select(host => host.Split(':')[0]) ?? []];

    public async Task<ServerFacts?> ReadAsync(string target, CancellationToken cancellation) => store is EtcdPatroniStore etcd
        ? await etcd.SurveyAsync(target, timing.Current.BeatGap < TimeoutMax ? timing.Current.BeatGap : TimeoutMax, cancellation) : null;
}
