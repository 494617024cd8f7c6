using Dapper;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>Keeps clones, followers and <c>where</c> rules out of a cluster in which a scheduler of 0.2.0 runs.</summary>
/// <remarks>
/// Such a scheduler reads the active configuration without them. It would stop each instance as a removed service, and start the other
/// services on any node. A scheduler of 0.1.0 leaves no record, and is not found.
/// </remarks>
internal static class OlderSchedulers
{
    /// <summary>A scheduler counts as running until another one stores a confirmation after its own has expired.</summary>
    private const string Running = """
        SELECT scheduler FROM scheduler_confirmation
        WHERE (knows_clones_at IS NULL OR knows_clones_at <> confirmed_at)
            AND expires_at >= (SELECT MAX(confirmed_at) FROM scheduler_confirmation)
        ORDER BY scheduler
        """;

    /// <summary>Why a configuration must wait for an upgrade; null if it need not. What is already active may stay.</summary>
    public static async Task<string?> ObjectionAsync(
        UnitOfWork work, ClusterConfiguration current, ClusterConfiguration offered, CancellationToken ct)
    {
        ServiceDefinition? added =
            offered.Services.FirstOrDefault(service => IsMisread(service) && !IsMisread(current.FindService(service.Name)));
        if (added is null)
        {
            return null;
        }

        string[] older =
            [.. await work.Connection.QueryAsync<string>(new CommandDefinition(Running, null, work.Transaction, cancellationToken: ct))];
        string effect = added.InClone is { } member ? $"stop the instances of clone:{member.Name}"
            : added.Where is not null ? $"ignore the where rule of {added.Name}"
            : $"not keep {added.Name} with {added.Hosts[0].Target}";
        return older.Length == 0 ? null
            : $"line {added.Line}: a scheduler from before 0.3.0 is running ({string.Join(", ", older)}), and would {effect}; "
                + "upgrade all schedulers first";
    }

    private static bool IsMisread(ServiceDefinition? service) =>
        service is not (null or { InClone: null, Where: null, Hosts.IsEmpty: true });
}
