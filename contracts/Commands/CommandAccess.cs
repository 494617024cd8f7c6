using Quorate.Contracts.Views;

namespace Quorate.Contracts.Commands;

/// <summary>Decides who may give a command, for HTTP, the bus and the dashboard alike.</summary>
internal static class CommandAccess
{
    public const string MachineRemedy = "Run the command on a server, or give it a token with --token-file";

    private const string CloneType = "clone";

    /// <summary>Why the caller may not give the command; null if it may.</summary>
    /// <param name="caller">The token's name, role and services.</param>
    /// <param name="command">From the catalogue.</param>
    /// <param name="service">The subject of a service command; null asks whether the caller may give it for any service.</param>
    /// <param name="isForced">True if the command skips its checks.</param>
    /// <param name="node">The subject of a node's command.</param>
    public static string? RefusalOf(
        CallerView caller, CommandDescription command, ServiceName? service, bool isForced = false, NodeName? node = null)
    {
        string needs = command.Permission == CommandPermission.Administers || isForced ? "operator" : "responder";
        return caller switch
        {
            { Role: "operator" } => null,
            { Role: "machine" } => command.Permission == CommandPermission.Drains && caller.Name == $"root@{node}" ? null
                : $"{command.CommandLine} takes a token of role {needs}; the one of {caller.Name} may only read, and drain its own node. "
                    + MachineRemedy,
            _ when caller.Role != needs => $"{command.CommandLine}{(isForced ? " --force" : "")} takes a token of role {needs}; "
                + $"the one of {caller.Name} has role {caller.Role}",
            { Services: { } own } when command.Permission == CommandPermission.Drains
                || (service is { } name && !own.Any(scope => Covers(scope, name))) =>
                $"the token of {caller.Name} may control only {string.Join(", ", own)}",
            _ => null,
        };
    }

    /// <summary>A clone includes its instances and its promoted role.</summary>
    private static bool Covers(ServiceName scope, ServiceName service) => scope == service || (scope.Type == CloneType
        && (service.Value == $"primary:{scope.Name}" || service.Value.StartsWith($"{scope}@", StringComparison.Ordinal)));
}
