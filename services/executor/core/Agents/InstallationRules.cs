using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Interprets the check of whether a resource's software is installed on a node.</summary>
public static class InstallationRules
{
    /// <summary>The action that requests the check. The guard passes it only to Quorate's own agents.</summary>
    public const string Action = "check-installed";

    /// <summary>Checks run outside the services' control groups, which a concurrent stop kills and expects to be empty.</summary>
    internal static readonly ServiceName Group = new("quorate:doctor");

    /// <summary>The services whose failover domain permits the node.</summary>
    public static IEnumerable<ServiceDefinition> EligibleOn(ClusterConfiguration configuration, NodeName node) =>
        configuration.Services.Where(service => IsEligible(configuration, service, node));

    internal static bool IsEligible(ClusterConfiguration configuration, ServiceDefinition service, NodeName node) =>
        configuration.FailoverDomains.GetValueOrDefault(service.Domain ?? "") is not { IsRestricted: true } domain
        || domain.Members.Any(member => member.Node == node);

    internal static string? MountPointOf(ResourceNode node) => node.Attributes.GetValueOrDefault("mountpoint")
        ?? (AgentCall.For(node)?.Type == "Filesystem" ? node.Attributes.GetValueOrDefault("directory") : null);

    /// <summary>Agents that do not implement validate-all return 1, 2 or 3.</summary>
    internal static bool Passes(AgentResult result) =>
        result is { End: AgentEnd.Exited, ExitCode: not ((int)OcfExitCode.NotInstalled or (int)OcfExitCode.NotConfigured) };

    /// <summary>The problem that a result shows; null if there is none.</summary>
    public static InstallationProblem? Judge(ServiceDefinition service, AgentInvocation run, AgentResult result)
    {
        if (Passes(result))
        {
            return null;
        }

        // Each instance of a clone has its own data.
        bool isLocalData = run.Provider == "quorate" && result.Output.Split('\n').Contains("local-data:");
        if (isLocalData && service.InClone is not null)
        {
            return null;
        }

        string[] secrets = [.. AgentOutput.SecretsOf(run)];
        string reason = result.Reason.Length > 0
            ? PlainText.Shorten(SecretText.Mask(PlainText.Line(result.Reason), secrets), AgentOutput.LineLengthMax)
            : AgentOutput.Of(result, secrets).LastLine;

        // A file on the service's own storage is expected to be missing wherever the service does not run.
        bool isOnStorage = ResourceOrder.Start(service.Tree).Select(MountPointOf)
            .Any(mount => mount is { Length: > 1 } && reason.Split(' ', '"', '\'', '[', ']', ',', '=', '!')
                .Any(word => $"{word}/".StartsWith($"{mount.TrimEnd('/')}/", StringComparison.Ordinal)));
        if (isOnStorage && !isLocalData)
        {
            // An agent can say what it was unable to check without that file.
            return result.Output.Split(':', 2) is ["unchecked", var gap] && run.Provider == "quorate"
                ? new() { Service = service.Name, Resource = run.Resource, Reason = PlainText.Line(gap.Trim()), IsCertain = false }
                : null;
        }

        return new InstallationProblem
        {
            Service = service.Name,
            Resource = run.Resource,
            Reason = reason.Length > 0 ? reason : AgentMeaning.Describe(run with { Action = "validation" }, result),
            IsLocalData = isLocalData,
            IsCertain = result.ExitCode == (int)OcfExitCode.NotInstalled,
        };
    }
}
