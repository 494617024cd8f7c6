using System.Globalization;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Health;
using Quorate.Scheduler.Service.Maintenance;
using Quorate.Scheduler.Service.Status;
using Quorate.Scheduler.Service.Tokens;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The HTTP face of the cluster: what it is doing, why, and commands. Any replica answers.</summary>
/// <remarks>Source: DESIGN 5; the commands are clusvcadm's, rgmanager.md 5.1.</remarks>
internal static class SchedulerApi
{
    private const int HistoryRowsMax = 1000;

    public static void Map(IEndpointRouteBuilder app)
    {
        RouteGroupBuilder api = app.MapGroup("/api").AddEndpointFilter<RouteGroupBuilder, Outages>().ProducesProblem(StatusCodes.Status503ServiceUnavailable);
        api.MapGet("/cluster", async (HttpContext http, ClusterQueries queries, CancellationToken ct) =>
                ConfigurationApi.ForCaller(await queries.ClusterAsync(ct), http))
            .WithSummary("The cluster at a glance: quorum, nodes, services.");
        api.MapGet("/status", async (HttpContext http, StatusQuery status, CancellationToken ct) =>
                ConfigurationApi.ForCaller(await status.ReadAsync(ct), http))
            .WithSummary("The cluster with its control plane; the last known state while the database is unavailable.");
        api.MapGet("/nodes", GetNodesAsync).WithSummary("Every configured node; ?state=lost,left for those in one of these states.");
        api.MapGet("/services", GetServicesAsync)
            .WithSummary("Every configured service; filter with ?state=failed,stopped, ?health=down, ?node=NAME or ?domain=NAME.");
        // A service's name may hold slashes; a client percent-encodes them and routing keeps the segment whole.
        api.MapGet("/services/{name}", GetServiceAsync).WithSummary("One service. A name without ':' means service:NAME.");
        api.MapGet("/services/{name}/history", GetHistoryAsync)
            .WithSummary("The transitions of one service, newest last. Paginated by ?last=N, ?before=ID and the Link header.");
        DiagnosticsApi.Map(api);
        HealthApi.Map(api);
        api.MapPost("/services/{name}/{command}", PostCommandAsync)
            .WithSummary($"A service command: {string.Join(", ", ServiceCommands.Names)}. ?wait=SECONDS waits for the result.")
            .AnswersCommandAbout().HasBody<CommandRequest>("Optional.").Uses(ServiceCommands.Fields)
            .RequireAuthorization(ApiRole.Responder);
        OperationsApi.Map(api);
        SimulateApi.Map(api);
        PreviewApi.Map(api);
        TimelineApi.Map(api);
        CallerApi.Map(api);
        TokensApi.Map(api);
        NodesApi.Map(api);
        RollApi.Map(api);
        Alerts.AlertsApi.Map(api);
        Availability.AvailabilityQuery.Map(api);
        AttributesApi.Map(api);
        ConfigurationApi.Map(api);
        MessagesApi.Map(api);
        EventsApi.Map(api);
        QueuesApi.Map(api);
        ArbiterApi.Map(api);
    }

    private static ServiceName NameOf(HttpRequest http, string segment) => ServiceName.Parse(ApiInput.Decoded(http, segment));

    private static async Task<Results<Ok<IReadOnlyList<NodeView>>, BadRequest<ProblemDetails>>> GetNodesAsync(
        ClusterQueries queries, CancellationToken ct, string[]? state = null)
    {
        (IReadOnlyList<string> states, string? problem) = ApiInput.WordsOf(nameof(state), state, ApiInput.WordsOf<NodeState>());
        return problem is not null
            ? ApiInput.BadRequest(problem)
            : TypedResults.Ok<IReadOnlyList<NodeView>>(
                [.. (await queries.ClusterAsync(ct)).Nodes.Where(node => states.Count == 0 || states.Contains(ApiInput.WordOf(node.State)))]);
    }

    private static async Task<Results<Ok<IReadOnlyList<ServiceView>>, BadRequest<ProblemDetails>>> GetServicesAsync(
        ClusterQueries queries, CancellationToken ct, string[]? state = null, string? node = null, string? domain = null,
        string[]? health = null)
    {
        (IReadOnlyList<string> states, string? problem) = ApiInput.WordsOf(nameof(state), state, ApiInput.WordsOf<ServiceState>());
        (IReadOnlyList<string> healths, string? noHealth) = ApiInput.WordsOf(nameof(health), health, ApiInput.WordsOf<ServiceHealth>());
        problem ??= noHealth;
        ClusterView cluster = await queries.ClusterAsync(ct);
        NodeName? owner = string.IsNullOrEmpty(node) ? null : new NodeName(node);
        problem ??= owner is { } named && cluster.Nodes.All(known => known.Name != named) && cluster.Services.All(service => service.Owner != named)
            ? $"unknown node '{node}'; expected one of {string.Join(", ", cluster.Nodes.Select(known => known.Name))}"
            : null;
        if (!string.IsNullOrEmpty(domain))
        {
            problem ??= ApiInput.WordsOf("failover domain", [domain], queries.Domains).Problem;
        }
        return problem is not null
            ? ApiInput.BadRequest(problem)
            : TypedResults.Ok<IReadOnlyList<ServiceView>>(
            [
                .. cluster.Services.Where(service => (states.Count == 0 || states.Contains(ApiInput.WordOf(service.State)))
                    && (healths.Count == 0 || healths.Contains(ApiInput.WordOf(service.Health.GetValueOrDefault())))
                    && (owner is null || service.Owner == owner)
                    && (string.IsNullOrEmpty(domain) || domain.Equals(queries.DomainOf(service.Name), StringComparison.OrdinalIgnoreCase))),
            ]);
    }

    private static async Task<Results<Ok<ServiceView>, NotFound<ProblemDetails>>> GetServiceAsync(
        string name, HttpRequest http, ClusterQueries queries, CancellationToken ct) =>
        await queries.ServiceAsync(NameOf(http, name), ct) is { } service
            ? TypedResults.Ok(service)
            : UnknownService(http, NameOf(http, name));

    private static async Task<Results<Ok<IReadOnlyList<TransitionView>>, NotFound<ProblemDetails>, BadRequest<ProblemDetails>>> GetHistoryAsync(
        string name, HttpRequest http, ClusterQueries queries, CancellationToken ct, string? last = null, string? before = null)
    {
        ServiceName service = NameOf(http, name);
        if (ApiInput.NumberOf(last, HistoryRowsMax) is not { } rows)
        {
            return ApiInput.BadRequest(ApiInput.LastExpected);
        }
        if (ApiInput.NumberOf(before, long.MaxValue) is not { } oldest || oldest != Math.Floor(oldest))
        {
            return ApiInput.BadRequest("before must be the id of a transition, such as ?before=1234");
        }
        if (await queries.ServiceAsync(service, ct) is null)
        {
            return UnknownService(http, service);
        }
        int wanted = (int)Math.Clamp(rows, 1, HistoryRowsMax);
        // One more than is shown tells whether there is another page.
        IReadOnlyList<TransitionView> found = await queries.HistoryAsync(service, wanted + 1, oldest >= long.MaxValue ? long.MaxValue : (long)oldest, ct);
        IReadOnlyList<TransitionView> shown = [.. found.TakeLast(wanted)];
        if (found.Count > wanted)
        {
            ApiPage.LinkNext(http, shown[0].Id.ToString(CultureInfo.InvariantCulture));
        }
        return TypedResults.Ok(shown);
    }

    public static NotFound<ProblemDetails> UnknownService(HttpRequest http, ServiceName service)
    {
        ClusterQueries queries = http.HttpContext.RequestServices.GetRequiredService<ClusterQueries>();
        return ApiInput.NotFound(ResultCodeText.Of(ResultCode.NoService),
            $"no service {service} is configured; GET /api/services lists them{queries.Suggest(service)}");
    }

    private static async Task<IResult> PostCommandAsync(
        string name, string command, HttpRequest http, CommandIntake intake, ClusterQueries queries, CancellationToken ct,
        string? wait = null)
    {
        ServiceName service = NameOf(http, name);
        bool isClone = queries.MembersOf(service).Length > 0;
        if (!isClone && await queries.ServiceAsync(service, ct) is null)
        {
            return UnknownService(http, service);
        }
        if (CommandCatalogue.FindOfService(command) is not { Create: { } create } description)
        {
            return ApiInput.NotFound(
                "no such command", $"'{command}' is not a command; use one of {string.Join(", ", ServiceCommands.Names)}");
        }
        (CommandRequest? body, double seconds, string fault) = await ApiInput.ReadCommandAsync(http, wait, ct);
        if (body is null)
        {
            return ApiInput.BadRequest(fault);
        }
        bool? isForced = description.Arguments.Contains("isForced") ? body.IsForced : null;
        if (CallerApi.RefusalOf(http, description, service, isForced) is { } denied)
        {
            return denied;
        }
        if (Model.Configuration.ConfigurationLimits.FaultOfName(service.Value) is { } unusable)
        {
            return CommandResults.Refused(ResultCode.Invalid, $"the name of the service {unusable}; rename it with quorate config edit");
        }
        NodeName? node = string.IsNullOrEmpty(body.Node) ? null : new NodeName(body.Node);
        if (node is { } named && queries.FindNode(named) is null)
        {
            return CommandResults.Refused(
                ResultCode.NoNode, $"{named}: no such node is configured; GET /api/nodes lists them{queries.Suggest(named)}");
        }
        if (MissingArgument(description, body) is { } missing)
        {
            return ApiInput.BadRequest($"{command} needs a valid {missing}");
        }
        IServiceCommand message = create(
            new(CommandIntake.RequestIdOf(body.RequestId), service, node, body.Seconds, body.Resource) { IsForced = body.IsForced });
        // A whole clone has no route of its own.
        string? location = isClone ? null : $"/api/services/{Uri.EscapeDataString(service.Value)}";
        return await intake.RespondAsync(
            await intake.AcceptAsync(message, ct), stored => CommandIntake.IsSame(stored, message), seconds, location, ct);
    }

    private static string? MissingArgument(CommandDescription command, CommandRequest body) =>
        command.NeedsNode && string.IsNullOrEmpty(body.Node) ? "node"
        : command.Arguments.Contains("resource") && (string.IsNullOrEmpty(body.Resource) || !CommandIntake.IsText(body.Resource))
            ? "resource"
        : null;
}
