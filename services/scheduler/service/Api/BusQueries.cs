using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Queries;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Maintenance;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The queries of the bus: the same answers as HTTP gives, to whoever cannot or does not want to use HTTP.</summary>
internal sealed class BusQueries(
    ClusterQueries queries, StatusQuery status, ServiceDiagnostics diagnostics, DoctorQuery doctor, RollQuery roll)
    : IQueryHandler<GetCluster>, IQueryHandler<GetService>, IQueryHandler<GetHistory>
{
    public async Task<object> AnswerAsync(GetCluster query, CancellationToken cancellationToken) => query.View switch
    {
        null or "" =>
            await (query.IncludeControlPlane == true ? status.ReadAsync(cancellationToken) : queries.ClusterAsync(cancellationToken)),
        "doctor" => await doctor.RunAsync(cancellationToken),
        "findings" => await status.FindingsAsync(cancellationToken),
        "roll" => await roll.ReadAsync(showsCommand: false, cancellationToken),
        _ => UnknownView("doctor, findings or roll"),
    };

    public async Task<object> AnswerAsync(GetService query, CancellationToken cancellationToken) => query.View switch
    {
        null or "" => (object?)await queries.ServiceAsync(query.Service, cancellationToken),
        "why" => await diagnostics.WhyAsync(query.Service, cancellationToken),
        "resources" => await diagnostics.ResourcesAsync(query.Service, cancellationToken),
        "logs" => await diagnostics.LogsAsync(query.Service, ServiceDiagnostics.RunsDefault, cancellationToken),
        _ => UnknownView("why, resources or logs"),
    } ?? Unknown(query.Service);

    public async Task<object> AnswerAsync(GetHistory query, CancellationToken cancellationToken)
    {
        if (await queries.ServiceAsync(query.Service, cancellationToken) is null)
        {
            return Unknown(query.Service);
        }
        int last = Math.Clamp(query.Last, 1, GetHistory.LastMax);
        return new ServiceHistory { Service = query.Service, Transitions = await queries.HistoryAsync(query.Service, last, query.Before ?? long.MaxValue, cancellationToken) };
    }

    private static NotFound UnknownView(string known) =>
        new() { Result = ResultCode.Invalid, Code = (int)ResultCode.Invalid, Reason = $"unknown view; omit the field, or use {known}" };

    private NotFound Unknown(ServiceName service) => new()
    {
        Result = ResultCode.NoService,
        Code = (int)ResultCode.NoService,
        Reason = $"no service {service} is configured; the query {nameof(GetCluster)} lists them{queries.Suggest(service)}",
    };
}
