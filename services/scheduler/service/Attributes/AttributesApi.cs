using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Attributes;

/// <summary>The routes for node attributes. Each responds with all attributes.</summary>
internal static class AttributesApi
{
    private const string Route = "/nodes/{node}/attributes/{name}";

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/attributes", async (AttributeHub hub, CancellationToken ct) => Shown(await hub.ChangeAsync((table, _) => table, ct)))
            .WithSummary("The attributes of all nodes and of the cluster.");
        api.MapPut(Route, SetAsync)
            .WithSummary("Sets a node's attribute to ?value=TEXT: permanently, or with ?until=reboot for the node's incarnation.")
            .Uses(new RequestFields("value until", ""));
        api.MapDelete(Route, DeleteAsync).WithSummary("Deletes a node's attribute, of either lifetime.").Uses(new RequestFields("", ""));
    }

    private static async Task<Results<Ok<NodeAttributeValue[]>, BadRequest<ProblemDetails>>> SetAsync(
        string node, string name, HttpRequest http, AttributeHub hub, ClusterQueries queries, CancellationToken ct,
        string? value = null, string? until = null)
    {
        NodeAttributeValue change = Named(http, node, name) with { Value = value, UntilReboot = until == "reboot" };
        if ((Fault(change, queries) ?? (value is null ? "give the value as ?value=TEXT" : null)
            ?? (until is null or "reboot" ? null : "until must be reboot, or absent")) is { } fault)
        {
            return ApiInput.BadRequest(fault);
        }

        NodeAttributeValue[] stored = Shown(await hub.ChangeAsync((table, membership) => table.With([change], membership), ct));
        return stored.Contains(change) ? TypedResults.Ok(stored) : ApiInput.BadRequest(
            $"not stored: a value until reboot needs an online node, and a cluster has at most {AttributeTable.RowsMax} attributes");
    }

    private static async Task<Results<Ok<NodeAttributeValue[]>, BadRequest<ProblemDetails>>> DeleteAsync(
        string node, string name, HttpRequest http, AttributeHub hub, ClusterQueries queries, CancellationToken ct)
    {
        NodeAttributeValue change = Named(http, node, name);
        return Fault(change, queries) is { } fault ? ApiInput.BadRequest(fault) : TypedResults.Ok(Shown(
            await hub.ChangeAsync((table, membership) => table.With([change, change with { UntilReboot = true }], membership), ct)));
    }

    private static NodeAttributeValue Named(HttpRequest http, string node, string name) =>
        new() { Node = new NodeName(ApiInput.Decoded(http, node)), Name = ApiInput.Decoded(http, name) };

    private static string? Fault(NodeAttributeValue change, ClusterQueries queries) =>
        change.Node is { } node && queries.FindNode(node) is null
            ? $"{node}: no such node is configured{queries.Suggest(node)}"
            : AttributeNames.Fault(change.Name, change.Value);

    private static NodeAttributeValue[] Shown(AttributeHub.Outcome outcome) =>
        [.. outcome.Table.Live(outcome.Membership).Where(attribute => !attribute.Name.StartsWith(AttributeNames.OwnPrefix))];
}
