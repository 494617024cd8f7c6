using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.History;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Reads the input of <see cref="Timeline"/>.</summary>
internal static class TimelineStore
{
    private const int TransitionsMax = 10_000;
    private const int MembershipsMax = 500;

    /// <summary>Memberships read from before the range, to find the beginning of a failover that reaches into it.</summary>
    private const int EarlierMemberships = 20;

    public static async Task<TimelineView> ReadAsync(DbConnection connection, DateTimeOffset from, DateTimeOffset to, CancellationToken ct)
    {
        const string Transitions = "SELECT id, at, service, to_state, owner FROM scheduler_history";
        const string Memberships = "SELECT at, document FROM scheduler_event WHERE kind = 'membership'";
        long since = from.ToUnixTimeMilliseconds();
        Row[] transitions = await QueryAsync(
            $"SELECT * FROM ({Transitions} ORDER BY id DESC LIMIT {TransitionsMax}) newest WHERE at >= @since ORDER BY id DESC");
        Row[] memberships = await QueryAsync($"{Memberships} AND at >= @since ORDER BY id DESC LIMIT {MembershipsMax}");
        since = Math.Max(since, transitions.Length == TransitionsMax ? transitions[^1].At + 1 : 0);
        since = Math.Max(since, memberships.Length == MembershipsMax ? memberships[^1].At + 1 : 0);
        Row[] earlierMemberships = await QueryAsync($"{Memberships} AND at < @since ORDER BY id DESC LIMIT {EarlierMemberships}");
        Row[] earlierTransitions = await QueryAsync(
            $"""
            {Transitions} WHERE id IN (
                SELECT (SELECT MAX(h.id) FROM scheduler_history h WHERE h.service = s.name AND h.at < @since) FROM scheduler_service s)
            """);
        TimelineView timeline = Timeline.Build(
            DateTimeOffset.FromUnixTimeMilliseconds(since), to,
            [.. memberships.Where(row => row.At >= since).Concat(earlierMemberships).Reverse().Select(MembershipOf)],
            [.. transitions.Where(row => row.At >= since).Concat(earlierTransitions).OrderBy(row => row.Id).Select(StepOf)]);
        return timeline with { IsTruncated = since > from.ToUnixTimeMilliseconds() };

        async Task<Row[]> QueryAsync(string query) =>
            [.. await connection.QueryAsync<Row>(new CommandDefinition(query, new { since }, cancellationToken: ct))];
    }

    private static (DateTimeOffset, MembershipChanged) MembershipOf(Row row) => (
        DateTimeOffset.FromUnixTimeMilliseconds(row.At),
        JsonSerializer.Deserialize<MembershipChanged>(row.Document, JsonSerializerOptions.Web)
            ?? throw new JsonException("A membership event is empty."));

    private static ServiceStep StepOf(Row row) => new(
        new ServiceName(row.Service), DateTimeOffset.FromUnixTimeMilliseconds(row.At),
        Enum.Parse<ServiceState>(row.ToState, ignoreCase: true), row.Owner is null ? null : new NodeName(row.Owner));

    private sealed class Row
    {
        public long Id { get; set; }

        public long At { get; set; }

        public string Service { get; set; } = "";

        public string ToState { get; set; } = "";

        public string? Owner { get; set; }

        public string Document { get; set; } = "";
    }
}
