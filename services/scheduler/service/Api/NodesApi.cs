using System.Data.Common;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Maintenance;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The HTTP face of fencing (cut a node off, say that it is off, see what its devices answered) and of maintenance.</summary>
internal static class NodesApi
{
    private const int AttemptsMax = 1000;

    public static void Map(RouteGroupBuilder api)
    {
        api.MapPost("/nodes/{name}/acknowledge-fence", PostAcknowledgeFenceAsync)
            .WithSummary("Confirm that a lost node is powered off. Check first: if it is still running, shared data can be corrupted.")
            .AnswersCommandAbout().HasBody<CommandRequest>("Optional.").Uses(RequestFields.OfCommand("incarnation"));
        api.MapPost("/nodes/{name}/fence", PostFenceAsync)
            .WithSummary("Fence a node with its fence devices. Success means that fencing was accepted, not that it has completed.")
            .AnswersCommandAbout().HasBody<CommandRequest>("Optional.").Uses(RequestFields.OfCommand("incarnation isForced isDrill"));
        api.MapPost("/maintenance/{state}", PostMaintenanceAsync)
            .WithSummary("Turn maintenance mode on or off. Completes when every online node has confirmed the change.")
            .AnswersCommand().HasBody<CommandRequest>("Optional.").Uses(RequestFields.OfCommand());
        api.MapPost("/lock/{state}", PostLockAsync)
            .WithSummary("Lock (on) or unlock (off) the cluster. No service starts while the cluster is locked.")
            .AnswersCommand().HasBody<CommandRequest>("Optional.").Uses(RequestFields.OfCommand());
        api.MapPost("/nodes/{name}/drain", PostDrainAsync)
            .WithSummary("Move all services off a node, and start none there until it is undrained.")
            .AnswersCommandAbout().HasBody<CommandRequest>("Optional. A guest whose migration fails stays, unless allowsRestart is true.")
            .Uses(RequestFields.OfCommand("allowsRestart isForced")).RequireAuthorization(ApiRole.Responder);
        api.MapGet("/nodes/{name}/readiness", GetReadinessAsync)
            .WithSummary("Whether the machine of a node may go down now, and whether it is back with all its engines.");
        api.MapPost("/nodes/{name}/undrain", PostUndrainAsync)
            .WithSummary("Let a drained node run services again.")
            .AnswersCommandAbout().HasBody<CommandRequest>("Optional.").Uses(RequestFields.OfCommand())
            .RequireAuthorization(ApiRole.Responder);
        api.MapGet("/fencing", GetFencingAsync)
            .WithSummary("Fencing attempts and their results, oldest first; ?node=NAME for one node, ?last=N for the last N.");
    }

    private static Task<IResult> PostAcknowledgeFenceAsync(
        string name, HttpRequest http, CommandIntake intake, ClusterQueries queries, CancellationToken ct, string? wait = null) =>
        OrderAsync(name, http, intake, queries, wait, OrderName.AcknowledgeFence, ct);

    private static Task<IResult> PostFenceAsync(
        string name, HttpRequest http, CommandIntake intake, ClusterQueries queries, CancellationToken ct, string? wait = null) =>
        OrderAsync(name, http, intake, queries, wait, OrderName.Fence, ct);

    private static Task<IResult> PostDrainAsync(
        string name, HttpRequest http, CommandIntake intake, ClusterQueries queries, CancellationToken ct, string? wait = null) =>
        OrderAsync(name, http, intake, queries, wait, OrderName.Drain, ct);

    private static Task<IResult> PostUndrainAsync(
        string name, HttpRequest http, CommandIntake intake, ClusterQueries queries, CancellationToken ct, string? wait = null) =>
        OrderAsync(name, http, intake, queries, wait, OrderName.Undrain, ct);

    private static async Task<Results<Ok<NodeReadiness>, NotFound<ProblemDetails>>> GetReadinessAsync(
        string name, HttpRequest http, ReadinessQuery readiness, ClusterQueries queries, CancellationToken ct) =>
        new NodeName(ApiInput.Decoded(http, name)) is var node && queries.FindNode(node) is null
            ? UnknownNode(node, queries)
            : TypedResults.Ok(await readiness.ReadAsync(await readiness.StatusAsync(ct), node, allowsRestart: false, ct));

    private static NotFound<ProblemDetails> UnknownNode(NodeName node, ClusterQueries queries) => ApiInput.NotFound(
        ResultCodeText.Of(ResultCode.NoNode),
        $"no node {node} is configured or a member; GET /api/nodes lists them{queries.Suggest(node)}");

    /// <summary>Returns the refusal, if any.</summary>
    private static async Task<IResult?> AdmitDrainAsync(DrainNode drain, IServiceProvider services, CancellationToken ct)
    {
        DrainAdmission admission = services.GetRequiredService<DrainAdmission>();
        await admission.ExamineAsync(drain, ct);
        if (admission.Refusal.Count > 0)
        {
            return TypedResults.Conflict(CommandResponse.Refused(ResultCode.Invalid, admission.Refusal));
        }
        await services.GetRequiredService<UnitOfWorkFactory>().Create()
            .RunAsync((work, token) => admission.NoteAsync(work, drain.Node, token), ct);
        return null;
    }

    private static Task<IResult> PostMaintenanceAsync(string state, HttpRequest http, CommandIntake intake, CancellationToken ct, string? wait = null) =>
        SwitchAsync("maintenance", state, OrderName.MaintenanceOn, OrderName.MaintenanceOff, http, intake, wait, ct);

    private static Task<IResult> PostLockAsync(string state, HttpRequest http, CommandIntake intake, CancellationToken ct, string? wait = null) =>
        SwitchAsync("lock", state, OrderName.Lock, OrderName.Unlock, http, intake, wait, ct);

    /// <summary>Something of the whole cluster that is switched on or off, which the quorum service does and answers.</summary>
    private static async Task<IResult> SwitchAsync(
        string what, string state, string on, string off, HttpRequest http, CommandIntake intake, string? wait, CancellationToken ct)
    {
        if (state is not ("on" or "off"))
        {
            return ApiInput.BadRequest($"{what} must be on or off: POST /api/{what}/on or /api/{what}/off");
        }
        (CommandRequest? body, double seconds, string fault) = await ApiInput.ReadCommandAsync(http, wait, ct);
        if (body is null)
        {
            return ApiInput.BadRequest(fault);
        }
        OperationRow order = new() { RequestId = CommandIntake.RequestIdOf(body.RequestId), Command = state == "on" ? on : off };
        return await intake.RespondAsync(
            await intake.PassOnAsync(order, ct), stored => stored.Command == order.Command, seconds, "/api/nodes", ct);
    }

    private static async Task<Results<Ok<IReadOnlyList<FenceAttempted>>, BadRequest<ProblemDetails>>> GetFencingAsync(
        IDatabase database, CancellationToken ct, string? node = null, string? last = null)
    {
        if (ApiInput.NumberOf(last, AttemptsMax) is not { } rows)
        {
            return ApiInput.BadRequest(ApiInput.LastExpected);
        }
        if (node is not null && !CommandIntake.IsText(node))
        {
            return ApiInput.BadRequest("node must be a node name without control characters");
        }
        await using DbConnection connection = await database.OpenAsync(ct);
        NodeName? named = string.IsNullOrEmpty(node) ? null : new NodeName(node);
        return TypedResults.Ok(await FenceAttemptStore.ReadAsync(connection, named, (int)Math.Clamp(rows, 1, AttemptsMax), ct));
    }

    /// <summary>An order about a node, which the quorum service carries out and answers.</summary>
    private static async Task<IResult> OrderAsync(
        string name, HttpRequest http, CommandIntake intake, ClusterQueries queries, string? wait, string command, CancellationToken ct)
    {
        NodeName node = new(ApiInput.Decoded(http, name));
        // A node that was taken out of the configuration while it was lost is still a member to be acknowledged.
        MemberNode? member = await queries.MemberAsync(node, ct);
        if (member is null && queries.FindNode(node) is null)
        {
            return UnknownNode(node, queries);
        }
        (CommandRequest? body, double seconds, string fault) = await ApiInput.ReadCommandAsync(http, wait, ct);
        if (body is null)
        {
            return ApiInput.BadRequest(fault);
        }
        CommandDescription described = CommandCatalogue.All.Single(known => known.Name == command);
        if (CallerApi.RefusalOf(http, described, service: null, command == OrderName.Undrain ? null : body.IsForced, node) is { } denied)
        {
            return denied;
        }
        if (body.Incarnation is { Length: > 0 } life && !CommandIntake.IsUsable(life))
        {
            return ApiInput.BadRequest("incarnation must be a value from GET /api/nodes, without control characters");
        }
        if (Refusal(command, node, body, member) is { } refusal)
        {
            return CommandResults.Refused(ResultCode.Invalid, refusal);
        }
        bool allowsRestart = command == OrderName.Fence ? body.IsForced == true : command == OrderName.Drain && body.AllowsRestart == true;
        bool isDrill = command == OrderName.Fence && body.IsDrill == true && member is { State: NodeState.Online, IsDrained: true }
            && RunsNothing(node, await queries.ClusterAsync(ct));
        OperationRow order = new()
        {
            RequestId = CommandIntake.RequestIdOf(body.RequestId),
            Command = command,
            Node = node.Value,
            Incarnation = command is OrderName.Fence or OrderName.AcknowledgeFence ? IncarnationMeant(body, member)?.Value : null,
            AllowsRestart = allowsRestart ? 1 : 0,
            Argument = isDrill ? CommandIntake.Drill : null,
        };
        DrainNode drain = new() { RequestId = order.RequestId, Node = node, AllowsRestart = allowsRestart, IsForced = body.IsForced };
        if (command == OrderName.Drain && await AdmitDrainAsync(drain, http.HttpContext.RequestServices, ct) is { } refused)
        {
            return refused;
        }
        bool IsSame(OperationRow stored) =>
            stored.Command == command && stored.Node == node.Value && IsAbout(stored, body) && (stored.AllowsRestart != 0) == allowsRestart;
        return await intake.RespondAsync(await intake.PassOnAsync(order, ct), IsSame, seconds, "/api/nodes", ct);
    }

    /// <summary>The order counts for the life of the node that the operator looked at, however late it arrives (rule S5).</summary>
    private static Incarnation? IncarnationMeant(CommandRequest body, MemberNode? member) =>
        body.Incarnation is { Length: > 0 } named ? new Incarnation(named) : member?.Incarnation;

    /// <summary>
    /// False when another life of the node was meant before. A copy that names none means the life that was looked at the first time; of an order that
    /// came over the bus nobody kept it.
    /// </summary>
    private static bool IsAbout(OperationRow stored, CommandRequest body) =>
        body.Incarnation is not { Length: > 0 } named || stored.Incarnation is null || stored.Incarnation == named;

    private static string? Refusal(string command, NodeName node, CommandRequest body, MemberNode? member)
    {
        bool mayBeAcknowledged = body.Incarnation is { Length: > 0 }
            || member is { State: NodeState.Lost or NodeState.Fenced or NodeState.Left, Incarnation: not null };
        return command == OrderName.AcknowledgeFence && !mayBeAcknowledged
            ? $"{node} is {member?.State.ToString().ToLowerInvariant() ?? "absent"}: only a lost node can be acknowledged as fenced"
                + (member is { OnLeaseLoss: OnLeaseLoss.Maintenance } ? ". No node is lost until you run: quorate maintenance off" : "")
            : null;
    }

    private static bool RunsNothing(NodeName node, ClusterView cluster) =>
        !cluster.Services.Any(service => service.Owner == node || (service.Flags.Contains("held") && service.LastOwner == node));
}
