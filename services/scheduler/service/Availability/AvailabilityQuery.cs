using System.Data.Common;
using Dapper;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Core.Availability;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Availability;

/// <summary>Reads the availability of the services.</summary>
internal sealed class AvailabilityQuery(IDatabase database, ClusterQueries queries, TimeProvider time)
{
    private const int SecondsDefault = 30 * 86_400;

    public static void Map(RouteGroupBuilder api) => api.MapGet("/availability", GetAsync)
        .WithSummary("The share of the last ?seconds=N, by default 30 days, in which each service worked; with ?service=, its outages.");

    private static async Task<Results<Ok<AvailabilityView[]>, BadRequest<ProblemDetails>, NotFound<ProblemDetails>>> GetAsync(
        AvailabilityQuery query, CancellationToken ct, string? service = null, int? seconds = null) =>
        seconds < 1 ? ApiInput.BadRequest("seconds must be at least 1")
        : await query.ReadAsync(service is null ? default(ServiceName?) : ServiceName.Parse(service), seconds ?? SecondsDefault, ct)
            is var views && (service is null || views.Length > 0)
            ? TypedResults.Ok(views)
            : ApiInput.NotFound(ResultCodeText.Of(ResultCode.NoService), $"there is no service {service}; GET /api/services lists them");

    private static DateTimeOffset TimeOf(long milliseconds) => DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);

    /// <summary>No decision is made while an owner is lost or nothing is confirmed, so that time has no mark yet.</summary>
    private static IEnumerable<AvailabilityMark> WithPresent(
        IEnumerable<AvailabilityMark> marks, ServiceView service, ClusterView cluster) =>
        service is not { State: ServiceState.Started, Health: ServiceHealth.Unknown } ? marks : marks.Append(new(
            AvailabilityMark.Unknown,
            cluster.Nodes.FirstOrDefault(node => node.Name == service.Owner && node.State != NodeState.Online)?.Since
                ?? cluster.ConfirmedAt ?? service.Since,
            service.HealthReason ?? ""));

    private async Task<AvailabilityView[]> ReadAsync(ServiceName? only, int seconds, CancellationToken ct)
    {
        ClusterView cluster = await queries.ClusterAsync(ct);
        ServiceView[] services = [.. cluster.Services.Where(service => only is not { } name || service.Name == name
            || (name.Type == Model.Clones.CloneMember.CloneType && service.CloneName == name.Name))];
        DateTimeOffset now = time.GetUtcNow();
        var values = new { from = now.AddSeconds(-seconds).ToUnixTimeMilliseconds() };
        await using DbConnection connection = await database.OpenAsync(ct);
        AvailabilityReport report = new(TimeOf(values.from), now,
        [
            .. (await connection.QueryAsync<(long Start, long End)>(new CommandDefinition(
                "SELECT started_at, ended_at FROM scheduler_gap WHERE ended_at > @from ORDER BY started_at", values,
                cancellationToken: ct))).Select(gap => (TimeOf(gap.Start), TimeOf(gap.End))),
        ]);
        ILookup<string, AvailabilityMark>? all = only is null ? await MarksAsync(connection, null, values.from, ct) : null;
        List<AvailabilityView> views = [];
        foreach (ServiceView service in services)
        {
            string name = service.Name.Value;
            IEnumerable<AvailabilityMark> own = (all ?? await MarksAsync(connection, name, values.from, ct))[name];
            views.Add(report.Of(service.Name, WithPresent(own, service, cluster), listsOutages: only is not null));
        }

        return [.. views];
    }

    /// <summary>Those of the period, after the last one before it. The sums of all services need no causes.</summary>
    private static async Task<ILookup<string, AvailabilityMark>> MarksAsync(
        DbConnection connection, string? service, long from, CancellationToken ct) =>
        (await connection.QueryAsync<(string Service, long At, string Kind, string Cause)>(new CommandDefinition(
            $"""
            SELECT service, at, kind, {(service is null ? "''" : "cause")} FROM scheduler_availability
            WHERE {(service is null ? "" : "service = @service AND")} (at >= @from OR id IN (
                SELECT MAX(id) FROM scheduler_availability
                WHERE {(service is null ? "" : "service = @service AND")} at < @from GROUP BY service))
            ORDER BY id
            """,
            new { service, from }, cancellationToken: ct)))
        .ToLookup(row => row.Service, row => new AvailabilityMark(row.Kind, TimeOf(row.At), row.Cause));
}
