using System.Data.Common;
using System.Text.Json;
using Dapper;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Core.Alerts;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Findings;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Loads the input of <see cref="AlertRules"/> for a stored event.</summary>
internal sealed class EventAlerts(IDatabase database, ConfigurationHolder configuration, ILogger<EventAlerts> logger)
{
    public async Task<IEnumerable<AlertView>> OfAsync(EventView source, CancellationToken ct)
    {
        AlertRules rules = new(configuration.Current.ClusterName, source);
        try
        {
            return source.Kind switch
            {
                "transition" => rules.Of(Details<ServiceTransitioned>(source)),
                "fencing" => rules.Of(Details<FenceAttempted>(source)),
                "message" => rules.Of(Details<MessageRaised>(source)),
                ProblemEvent.Kind => rules.Of(Details<ProblemEvent>(source)),
                FindingEvent.Kind => rules.Of(Details<FindingEvent>(source)),
                "membership" => rules.Of(await PreviousMembershipAsync(source, ct), Details<MembershipChanged>(source)),
                _ => [],
            };
        }
        catch (JsonException unreadable)
        {
            logger.AlertEventUnreadable(source.Id, unreadable.Message);
            return [];
        }
    }

    /// <summary>The last alert of each incident that has not ended.</summary>
    public async Task<IEnumerable<AlertView>> OfOpenIncidentsAsync(CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        return (SchedulerJson.TryParse<Incident[]>(await FindingStore.ReadAsync(connection, FindingStore.Incidents, ct)) ?? [])
            .SelectMany(incident => new AlertRules(configuration.Current.ClusterName, new()
            {
                Id = incident.Id, At = incident.BeganAt, Kind = FindingEvent.Kind, Service = incident.Cause.Service,
                Node = incident.Cause.Node, Text = incident.Text,
            }).Of(FindingEvent.Of(incident)));
    }

    private static T Details<T>(EventView source) where T : class =>
        source.Details?.Deserialize<T>(JsonSerializerOptions.Web) ?? throw new JsonException("the event has no details");

    private async Task<MembershipChanged?> PreviousMembershipAsync(EventView source, CancellationToken ct)
    {
        (long transaction, long id) = EventPosition.Parse(source.Id) ?? EventPosition.Start;
        await using DbConnection connection = await database.OpenAsync(ct);
        string? document = await connection.ExecuteScalarAsync<string>(new CommandDefinition(
            """
            SELECT document FROM scheduler_event WHERE kind = 'membership' AND (transaction_id, id) < (@transaction, @id)
            ORDER BY transaction_id DESC, id DESC LIMIT 1
            """,
            new { transaction, id }, cancellationToken: ct));
        return document is null ? null : JsonSerializer.Deserialize<MembershipChanged>(document, JsonSerializerOptions.Web);
    }
}
