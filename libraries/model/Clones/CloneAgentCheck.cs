using System.Collections.Immutable;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Model.Clones;

/// <summary>Names the well-known agents that cannot work as they are configured.</summary>
internal static class CloneAgentCheck
{
    public static void Check(ImmutableArray<ServiceDefinition> services, ProblemList problems)
    {
        foreach (ResourceNode node in services.Where(service => service.InClone is not { IsRole: true })
            .SelectMany(service => ResourceOrder.Start(service.Tree)).Where(node => node.Type.Agent is { AgentAttribute.Length: > 0 })
            .DistinctBy(node => (node.Label, node.Line)))
        {
            if (AgentCall.For(node) is { } agent
                && ProblemOf($"{agent.Provider}:{agent.Type}", agent, node.InClone, AgentCall.HasTools(node)) is { } problem)
            {
                problems.Add(ConfigSeverity.Warning, ProblemCode.AgentCannotWork, node.Line,
                    $"{node.Label}: {agent.Provider}:{agent.Type} {problem}");
            }
        }
    }

    private static string? ProblemOf(string name, AgentCall agent, CloneContext? clone, bool hasTools) => name switch
    {
        "pacemaker:controld" or "heartbeat:lvmlockd" => "needs corosync and DLM, which Quorate does not provide",
        "heartbeat:galera" => "needs several promoted instances, and Quorate promotes one",
        "heartbeat:pgsqlms" or "linbit:drbd" or "heartbeat:conntrackd" when clone is not { IsPromotable: true } =>
            "works only in a <clone> with promotable=\"1\"",
        "pacemaker:ping" or "pacemaker:attribute" or "heartbeat:ethmonitor" when clone is null && !hasTools =>
            "sets a node attribute, which it can do only in a <clone> or with ocf_environment=\"pacemaker\"",
        "heartbeat:pgsql" when agent.Parameters.GetValueOrDefault("rep_mode") is "sync" or "async" && clone is not { IsPromotable: true } =>
            "replicates only in a <clone> with promotable=\"1\"",
        "heartbeat:pgsqlms" or "linbit:drbd" or "heartbeat:redis" or "heartbeat:pgsql" or "heartbeat:mysql" or "heartbeat:mariadb"
            when clone is { IsPromotable: true, Notifies: false } => "does not replicate without notifications; remove notify=\"0\"",
        _ => null,
    };
}
