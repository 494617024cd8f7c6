using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Quorate.Contracts.Commands;

namespace Quorate.Scheduler.Service.Api;

/// <summary>
/// What the description at <c>/openapi/v1.json</c> says beside the handlers' own types. A word in a path or a query means the same wherever it stands, so
/// each is explained once; a test finds one that is not.
/// </summary>
internal sealed class ApiDescription : IOpenApiOperationTransformer
{
    /// <summary>By name, or where a name means something else, by path and name.</summary>
    private static readonly Dictionary<string, string> Parameters = new(StringComparer.Ordinal)
    {
        ["accept"] = "The values of health that give status 200; ok,degraded by default. May be repeated or comma-separated.",
        ["allowsRestart"] = "true restarts a guest on another node if its migration fails.",
        ["autoVersion"] = "true ignores the file's config_version. Changed content gets the next version, and unchanged content none.",
        ["baseVersion"] = "The version that was edited. The file becomes the next one, unless another version is active.",
        ["dryRun"] = "true returns the result without storing anything.",
        ["ifVersion"] = "Refuse the command with code -6 unless this version is active.",
        ["incarnation"] = "The node's incarnation, from GET /api/nodes. The current one by default.",
        ["strict"] = "true refuses a file that has warnings.",
        ["after"] = "Only events after this event id. Equivalent to the Last-Event-ID header.",
        ["before"] = "Only rows older than this id. The Link header with rel=\"next\" gives the next page.",
        ["command"] = "The service command, such as enable or relocate.",
        ["domain"] = "Only services of this failover domain.",
        ["health"] = "Only services with this health: ok, degraded, down, unknown or off. May be repeated or comma-separated.",
        ["isDrill"] = "True to test the fence devices, also a refuted one. It applies only to a drained node that runs nothing.",
        ["isForced"] = "For a configuration, true skips the check of added and changed resources on the nodes. "
            + "For a fence, true proceeds even if the database or the quorum depends on the node. "
            + "For a drain, true proceeds even if a service would stop, or the cluster needs the machine now.",
        ["last"] = "The number of most recent entries to return. Values above 1000 are reduced to 1000.",
        ["name"] = "The service, node, token or alert target. A service name without ':' means service:NAME; slashes are percent-encoded.",
        ["node"] = "Only the services, commands or fencing attempts of this node.",
        ["nodes"] = "Only these nodes, in this order, separated by commas.",
        ["number"] = "Only messages with this number.",
        ["queue"] = "Only the parked (dead-lettered) messages of this queue.",
        ["requestId"] = "Idempotency key, 1 to 200 characters. A repeated request is executed only once. Generated if omitted.",
        ["result"] = "Only commands with this result, such as success or noNode. May be repeated or comma-separated.",
        ["resource"] = "The resource that restart-resource restarts, such as apache:www.",
        ["role"] = "operator or observer.",
        ["seconds"] = "The time from now until the ban or the token ends, or the length of the period up to now.",
        ["service"] = "Only entries for this service. A name without ':' means service:NAME.",
        ["state"] = "Only entries in this state. May be repeated or comma-separated.",
        ["until"] = "reboot forgets the value when the node restarts or is fenced. If omitted, the value is permanent.",
        ["value"] = "The attribute's value, at most 1024 characters.",
        ["version"] = "The config_version of an earlier configuration; the active one by default.",
        ["wait"] = "Seconds to wait for the result, at most 600. If omitted, the response is 202 and the command runs asynchronously.",
        ["GET api/config/rollout since"] = "The version before the change. By default, the one before the active version.",
        ["GET api/fence-agents agent"] = "Only this agent, with its options.",
        ["GET api/operations command"] = "Only these commands. May be repeated or comma-separated.",
        ["GET api/operations state"] = "accepted, taken or answered. May be repeated or comma-separated.",
        ["GET api/operations before"] = "Only commands older than this operation id. The Link header gives the next page.",
        ["GET api/operations/{id} id"] = "The command's request id or operation id.",
        ["GET api/preview command"] = "A service command, drain, undrain, fence, acknowledge-fence, maintenance-on|off, lock or unlock.",
        ["GET api/preview node"] = "The subject of a node command, or the target of a service command.",
        ["GET api/preview service"] = "The subject of a service command.",
        ["GET api/services/{name}/health node"] = "Status 200 only if this node is the owner.",
        ["HEAD api/services/{name}/health node"] = "Status 200 only if this node is the owner.",
        ["GET api/timeline minutes"] = "The length of the range that ends now: 60 by default, at most 30 days.",
        ["GET api/queues/{id} id"] = "The id of the parked message, from GET /api/queues.",
        ["PUT api/nodes/{node}/attributes/{name} node"] = "The node.",
        ["PUT api/nodes/{node}/attributes/{name} name"] = "The attribute's name.",
        ["DELETE api/nodes/{node}/attributes/{name} node"] = "The node.",
        ["DELETE api/nodes/{node}/attributes/{name} name"] = "The attribute's name.",
        ["POST api/lock/{state} state"] = "on or off.",
        ["POST api/maintenance/{state} state"] = "on or off.",
        ["POST api/queues/{id}/drop id"] = "The id of the parked message, from GET /api/queues.",
        ["POST api/queues/{id}/replay id"] = "The id of the parked message, from GET /api/queues.",
    };

    private static readonly string[] CommandsWithNode =
        [.. CommandCatalogue.Subcommands.Union(CommandCatalogue.OfServices).Where(one => one.TakesNode).Select(one => one.Name)];

    /// <summary>The description of a command's option.</summary>
    public static string? OfOption(string name) => name == "node"
        ? $"The target node of {string.Join(", ", CommandsWithNode.SkipLast(1))} or {CommandsWithNode[^1]}."
        : Parameters.GetValueOrDefault(name);

    /// <inheritdoc/>
    public Task TransformAsync(OpenApiOperation operation, OpenApiOperationTransformerContext context, CancellationToken cancellationToken)
    {
        foreach (IOpenApiParameter parameter in operation.Parameters ?? [])
        {
            string here = $"{context.Description.HttpMethod} {context.Description.RelativePath} {parameter.Name}";
            parameter.Description ??= Parameters.GetValueOrDefault(here) ?? Parameters.GetValueOrDefault(parameter.Name ?? "");
        }
        return Task.CompletedTask;
    }
}
