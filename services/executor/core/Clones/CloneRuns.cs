using System.Collections.Immutable;
using System.Globalization;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Clones;

namespace Quorate.Executor.Core.Clones;

/// <summary>The environment and the further actions of an agent in a clone.</summary>
internal static class CloneRuns
{
    public const string MetaPrefix = "OCF_RESKEY_CRM_meta_";
    public const string IdVariable = "OCF_RESOURCE_INSTANCE";
    public const string Notify = "notify";

    /// <summary>Agents choose their tools and options by this. It is the value of Pacemaker 2.1.5.</summary>
    public const string FeatureSet = "3.16.1";

    public static string IdOf(AgentInvocation run) => run.Environment.GetValueOrDefault(IdVariable, "");

    /// <summary>Agents test the old names as well as the new ones.</summary>
    public static void AddEnvironment(CloneContext clone, string resource, ImmutableSortedDictionary<string, string>.Builder variables)
    {
        variables[IdVariable] = ResourceId.Of(resource);
        variables["OCF_RESKEY_crm_feature_set"] = FeatureSet;
        variables[MetaPrefix + "clone_max"] = clone.Instances.ToString(CultureInfo.InvariantCulture);
        variables[MetaPrefix + "clone_node_max"] = "1";
        variables[MetaPrefix + "globally_unique"] = "false";
        variables[MetaPrefix + "notify"] = clone.Notifies ? "true" : "false";
        if (clone.IsPromotable)
        {
            variables[MetaPrefix + "promotable"] = "true";
            foreach (string name in (string[])["master_max", "master_node_max", "promoted_max", "promoted_node_max"])
            {
                variables[MetaPrefix + name] = "1";
            }
        }
    }

    /// <summary>Another action on the same resource, with the same timeout.</summary>
    public static AgentInvocation As(AgentInvocation run, string action) => run.Action == action ? run : run with
    {
        Action = action,
        TrustsStop = false,
        Environment = run.Environment.SetItem(MetaPrefix + "name", action).SetItem(MetaPrefix + "interval", "0"),
    };

    /// <summary>Adds <c>CRM_meta_notify_*</c> variables, named without that prefix.</summary>
    public static AgentInvocation With(AgentInvocation run, IEnumerable<KeyValuePair<string, string>> variables) => run with
    {
        Environment = run.Environment.SetItems(variables.Select(pair => KeyValuePair.Create($"{MetaPrefix}notify_{pair.Key}", pair.Value))),
    };

    /// <summary>True if a monitor reports the promoted role.</summary>
    public static bool IsPromoted(AgentResult monitor) =>
        monitor is { End: AgentEnd.Exited, ExitCode: (int)OcfExitCode.RunningPromoted or (int)OcfExitCode.DegradedPromoted };

    /// <summary>True if a monitor reports an instance that runs and is not promoted.</summary>
    public static bool IsUnpromoted(AgentResult monitor) =>
        monitor is { End: AgentEnd.Exited, ExitCode: (int)OcfExitCode.Success or (int)OcfExitCode.Degraded };

    /// <summary>What an instance's monitor says about the role: it runs only while the instance is promoted.</summary>
    public static AgentResult AsRole(AgentResult monitor) => !IsUnpromoted(monitor) ? monitor
        : monitor with { ExitCode = (int)OcfExitCode.NotRunning, Reason = "the instance runs, but is not promoted" };

    public static AgentResult Failure(string reason) =>
        new() { End = AgentEnd.Exited, ExitCode = (int)OcfExitCode.GenericError, Reason = reason };
}
