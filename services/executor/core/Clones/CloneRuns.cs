using System.Collections.Immutable;
using System.Globalization;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Clones;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Clones;

/// <summary>The environment and the further actions of an agent in a clone.</summary>
internal static class CloneRuns
{
    public const string MetaPrefix = "OCF_RESKEY_CRM_meta_";
    public const string IdVariable = "OCF_RESOURCE_INSTANCE";
    public const string Notify = "notify";
    public const string Monitor = "monitor";

    /// <summary>Agents choose their tools and options by this. It is the value of Pacemaker 2.1.5.</summary>
    public const string FeatureSet = "3.16.1";

    private const string Interval = MetaPrefix + "interval";
    private const string Role = MetaPrefix + "role";
    private const string NotPromoted = "the instance runs, but is not promoted";

    public static string IdOf(AgentInvocation run) => run.Environment.GetValueOrDefault(IdVariable, "");

    /// <summary>Agents test the old names as well as the new ones.</summary>
    public static void AddEnvironment(CloneContext clone, string resource, ImmutableSortedDictionary<string, string>.Builder variables)
    {
        variables[IdVariable] = ResourceId.Of(resource);
        variables["OCF_EXIT_REASON_PREFIX"] = "ocf-exit-reason:";
        variables["OCF_OUTPUT_FORMAT"] = "text";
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

    public static CloneTimes TimesOf(AgentInvocation run) => run.Times ?? CloneTimes.Default;

    public static bool IsPeriodic(AgentInvocation run) => run.Environment.GetValueOrDefault(Interval, "0") != "0";

    /// <summary>An action of the agent on the same resource, with that action's timeout. A monitor becomes a probe.</summary>
    public static AgentInvocation As(AgentInvocation run, string action)
    {
        long timeout = action switch
        {
            Monitor => run.Times?.Monitor,
            "demote" => run.Times?.Demote,
            "stop" => run.Times?.Stop,
            Notify => TimesOf(run).Notify,
            _ => null,
        } ?? run.TimeoutMilliseconds;
        return run with
        {
            Action = action,
            TrustsStop = false,
            TimeoutMilliseconds = timeout,
            Environment = run.Environment.SetItem(MetaPrefix + "name", action).SetItem(Interval, "0")
                .SetItem(MetaPrefix + "timeout", timeout.ToString(CultureInfo.InvariantCulture))
                .RemoveRange(run.Environment.Keys
                    .Where(name => action == Monitor && name.StartsWith($"{MetaPrefix}notify_", StringComparison.Ordinal))),
        };
    }

    /// <summary>The monitor as a periodic check. In a probe, agents take the state that they find for the intended one.</summary>
    public static AgentInvocation AsCheck(AgentInvocation monitor)
    {
        ImmutableSortedDictionary<string, string> variables = monitor.InClone is not { IsPromotable: true } clone ? monitor.Environment
            : monitor.Environment.SetItem(Role, clone.IsRole ? "Promoted" : "Unpromoted");
        return IsPeriodic(monitor) ? monitor with { Environment = variables } : monitor with
        {
            IsHiddenProbe = true,
            Environment = variables.SetItem(Interval, TimesOf(monitor).Interval.ToString(CultureInfo.InvariantCulture)),
        };
    }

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
        monitor is { End: AgentEnd.Exited, ExitCode: (int)OcfExitCode.Success or (int)OcfExitCode.Degraded } or { Reason: NotPromoted };

    /// <summary>True if the monitor of an instance, or of the role, reports that its service does not run.</summary>
    public static bool IsStopped(AgentResult monitor) => AgentMeaning.Judge(AgentClass.Ocf, monitor) == ResourceRunState.NotRunning;

    /// <summary>What an instance's monitor says about the role: it runs only while the instance is promoted.</summary>
    public static AgentResult AsRole(AgentResult monitor) => !IsUnpromoted(monitor) ? monitor
        : monitor with { ExitCode = (int)OcfExitCode.NotRunning, Reason = NotPromoted };

    public static AgentResult Exit(OcfExitCode code) => new() { End = AgentEnd.Exited, ExitCode = (int)code };

    public static AgentResult Failure(string reason) =>
        new() { End = AgentEnd.Exited, ExitCode = (int)OcfExitCode.GenericError, Reason = reason };
}
