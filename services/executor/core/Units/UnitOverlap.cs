using Quorate.Executor.Core.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Units;

/// <summary>Finds a daemon that two services name differently: by an alias, a socket, a timer or an umbrella. Only systemd knows that.</summary>
internal static class UnitOverlap
{
    /// <summary>Turns the successful validation of a unit into a failure if another service has one of the related units.</summary>
    /// <param name="configuration">Has both services.</param>
    /// <param name="run">The validation.</param>
    /// <param name="result">Its output has the names of the related units, one on each line.</param>
    public static AgentResult Review(ClusterConfiguration configuration, AgentInvocation run, AgentResult result)
    {
        if (run.Class != AgentClass.Systemd || run.Action != InstallationRules.Action || !result.IsSuccess)
        {
            return result;
        }

        HashSet<string> related = [.. result.Output.Split('\n')];
        IEnumerable<string> overlaps =
            from service in configuration.Services
            let resources = ResourceOrder.Start(service.Tree)
            where resources.All(resource => resource.Label != run.Resource)
            from call in resources.Select(AgentCall.For)
            where call is { Class: AgentClass.Systemd } && related.Contains(UnitName.Complete(call.Type))
            select $"{run.Type} runs the same daemon as {call.Type}, which belongs to {service.Name}";
        return overlaps.FirstOrDefault() is { } reason ? result with { ExitCode = (int)OcfExitCode.NotInstalled, Reason = reason } : result;
    }
}
