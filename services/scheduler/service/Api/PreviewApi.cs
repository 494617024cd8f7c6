using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Maintenance;

namespace Quorate.Scheduler.Service.Api;

/// <summary><c>GET /api/preview</c>: simulates one service, node or cluster command.</summary>
internal static class PreviewApi
{
    private static readonly string[] OfServices =
        [.. CommandCatalogue.OfServices.Where(command => command.HasPreview).Select(command => command.Name)];
    private static readonly string[] OfNodes = [OrderName.Drain, OrderName.Undrain, OrderName.Fence, OrderName.AcknowledgeFence];
    private static readonly string[] OfCluster = [OrderName.MaintenanceOn, OrderName.MaintenanceOff, OrderName.Lock, OrderName.Unlock];

    public static void Map(RouteGroupBuilder api) => api.MapGet("/preview", GetAsync)
        .WithSummary("Simulates one service, node or cluster command. Changes nothing.");

    private static async Task<Results<Ok<CommandPreview>, BadRequest<ProblemDetails>, NotFound<ProblemDetails>>> GetAsync(
        Simulation simulation, ClusterQueries queries, ReadinessQuery readiness, TargetVerifier targets, CancellationToken ct,
        string? command = null, string? service = null, string? node = null, string? allowsRestart = null)
    {
        NodeName? target = string.IsNullOrEmpty(node) ? null : new NodeName(node);
        if (ProblemWith(command ?? "", service, target) is { } invalid)
        {
            return ApiInput.BadRequest(invalid);
        }
        if (target is { } named && queries.FindNode(named) is null)
        {
            return UnknownName($"no node {named} is configured; GET /api/nodes lists them");
        }
        string? refusal = target is { } subject ? await FenceRefusalAsync(command, subject, queries, ct) : null;
        bool isFenced = refusal is null && command is OrderName.Fence or OrderName.AcknowledgeFence;
        SimulationRequest request = new(isFenced && node is not null ? [node] : null, null, null, null, null)
        {
            Command = command is not null && service is not null && OfServices.Contains(command)
                ? (ServiceCommands.KindOf(command), ServiceName.Parse(service)) : null,
            Target = target,
            ChangeMembership = membership => After(command, target, membership),
        };
        await (request.Command is var (kind, moved) ? targets.BeforePreviewAsync(moved, kind, target, ct)
            : command == OrderName.Drain && target is { } leaving ? targets.BeforeDrainAsync(leaving, ct) : Task.CompletedTask);
        (SimulationView? view, string problem, bool isUnknownName) = await simulation.RunAsync(request, ct);
        if (view is null)
        {
            return isUnknownName ? UnknownName(problem) : ApiInput.BadRequest(problem);
        }
        refusal ??= view.Answers is [{ IsRefused: true } answer] ? string.Join("; ", answer.Reasons) : null;
        if (command == OrderName.Drain && target is { } drained
            && (await readiness.ReadAsync(await readiness.StatusAsync(ct), drained, allowsRestart == "true", ct))
                .Obstacles is [_, ..] obstacles)
        {
            refusal = string.Join(' ', obstacles);
        }
        return TypedResults.Ok(new CommandPreview { Refusal = refusal, Simulation = view });
    }

    private static string? ProblemWith(string command, string? service, NodeName? node) =>
        OfServices.Contains(command) ? (string.IsNullOrEmpty(service) ? $"{command} needs the parameter service" : null)
        : OfNodes.Contains(command) ? (node is null ? $"{command} needs the parameter node" : null)
        : OfCluster.Contains(command) ? null
        : $"command must be one of {string.Join(", ", OfServices.Concat(OfNodes).Concat(OfCluster))}";

    private static async Task<string?> FenceRefusalAsync(string? command, NodeName node, ClusterQueries queries, CancellationToken ct) =>
        (command, (await queries.MemberAsync(node, ct))?.State ?? NodeState.Absent) switch
        {
            (OrderName.Fence, _) when queries.FindNode(node) is { HasFenceDevice: false } => $"{node} has no fence device",
            (OrderName.Fence, NodeState.Absent) => $"{node} has never joined the cluster",
            (OrderName.Fence, NodeState.Online or NodeState.Lost) when !(await queries.ClusterAsync(ct)).IsQuorate =>
                "fencing needs quorum",
            (OrderName.AcknowledgeFence, NodeState.Online or NodeState.Absent) => $"{node} is not lost",
            _ => null,
        };

    private static MembershipChanged After(string? command, NodeName? target, MembershipChanged membership) => command switch
    {
        OrderName.MaintenanceOn or OrderName.MaintenanceOff => membership with { IsMaintenance = command == OrderName.MaintenanceOn },
        OrderName.Lock or OrderName.Unlock => membership with { IsLocked = command == OrderName.Lock },
        OrderName.Drain or OrderName.Undrain => membership with
        {
            Nodes = [.. membership.Nodes.Select(node =>
                node.Name == target ? node with { IsDrained = command == OrderName.Drain || node.IsHandingOver } : node)],
        },
        _ => membership,
    };

    private static NotFound<ProblemDetails> UnknownName(string detail) => ApiInput.NotFound("no such name", detail);
}
