using System.Collections.Immutable;
using System.Globalization;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Units;
using Quorate.Model.Clones;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Translates a resource and an action into one run of its agent.</summary>
/// <remarks>Source: rgmanager.md 2.6 (environment), the OCF resource agent API 1.1.</remarks>
public static class InvocationOf
{
    private const string StatusAction = "status";
    private const string MonitorAction = "monitor";

    /// <summary>The level at which Filesystem's monitor reads, and does not write yet.</summary>
    private const int ReadDepth = 10;

    /// <summary>The run of <paramref name="action"/> on a resource.</summary>
    /// <param name="node">The resource, resolved.</param>
    /// <param name="action">rgmanager's word or OCF's: <c>status</c> and <c>monitor</c> are the same thing.</param>
    /// <param name="depth"><c>OCF_CHECK_LEVEL</c>; 0 but for deep checks.</param>
    /// <param name="interval">The interval of a recurring check; zero for a single run.</param>
    /// <returns>Null where there is nothing to run: the type only groups others, or nobody wrote down how to run it.</returns>
    public static AgentInvocation? Action(ResourceNode node, string action, int depth = 0, TimeSpan interval = default)
    {
        if (AgentCall.For(node) is not { Class: not AgentClass.Group } agent)
        {
            return null;
        }

        string called = NameFor(agent.Class, action);
        bool hasOwnTimeout = agent.Class == AgentClass.Systemd && action is "start" or "stop" && !UnitTimeouts.IsConfigured(node, action);
        long timeout = AgentTimeouts.Effective(TimeoutOf(node, action, depth, interval), !hasOwnTimeout && (node.EnforceTimeouts ?? true));
        return new AgentInvocation
        {
            Class = agent.Class,
            Provider = agent.Class == AgentClass.Ocf ? agent.Provider : "",
            Type = agent.Class == AgentClass.Lsb ? "" : agent.Type.Length > 0 ? agent.Type : node.Type.Name,
            File = agent.Class == AgentClass.Lsb ? agent.Type : "",
            Action = called,
            Resource = node.Label,
            InClone = node.InClone,
            Times = node.InClone is null ? null : CloneTimes.Of(node),
            HasPacemakerEnvironment = AgentCall.HasPacemakerEnvironment(node),
            HasTools = AgentCall.HasTools(node),
            Environment = EnvironmentOf(node, agent, called, depth, interval, timeout),
            MaskedValues = node.MaskedValues,
            TimeoutMilliseconds = timeout,
            TrustsStop = node.TrustsStop && action == MonitorAction && interval == TimeSpan.Zero,
        };
    }

    /// <summary>The run that says whether the resource runs here.</summary>
    public static AgentInvocation? Monitor(ResourceNode node) => Action(node, MonitorAction);

    private static string NameFor(AgentClass agentClass, string action) => (agentClass, action) switch
    {
        (AgentClass.Ocf, StatusAction) => MonitorAction,
        (AgentClass.Rgmanager or AgentClass.Lsb, MonitorAction) => StatusAction,
        _ => action,
    };

    /// <summary>A periodic check has its configured timeout. A probe has at least as long.</summary>
    private static TimeSpan TimeoutOf(ResourceNode node, string action, int depth, TimeSpan interval)
    {
        TimeSpan own = TimeoutOf(node, action, depth);
        TimeSpan check = action is StatusAction or MonitorAction ? CheckActions.TimeoutOf(node, depth) : TimeSpan.Zero;
        return check > own || (interval > TimeSpan.Zero && check > TimeSpan.Zero) ? check : own;
    }

    /// <summary>The timeout of the action itself, else of its other name, at the greatest depth not above the asked one.</summary>
    private static TimeSpan TimeoutOf(ResourceNode node, string action, int depth)
    {
        string other = action == MonitorAction ? StatusAction : action == StatusAction ? MonitorAction : action;
        return node.Actions
            .Where(row => row.Timeout > TimeSpan.Zero && row.Depth <= depth && (row.Name == action || row.Name == other))
            .OrderByDescending(row => row.Name == action)
            .ThenByDescending(row => row.Depth)
            .Select(row => row.Timeout)
            .FirstOrDefault();
    }

    private static ImmutableSortedDictionary<string, string> EnvironmentOf(
        ResourceNode node, AgentCall agent, string action, int depth, TimeSpan interval, long timeout)
    {
        ImmutableSortedDictionary<string, string>.Builder variables =
            ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach ((string parameter, string value) in agent.Class == AgentClass.Lsb ? node.Attributes : agent.Parameters)
        {
            variables[$"OCF_RESKEY_{parameter}"] = value;
        }

        RequiredParameters.Add(node, agent, variables);
        string timeoutText = timeout.ToString(CultureInfo.InvariantCulture);
        variables["OCF_RA_VERSION_MAJOR"] = "1";
        variables["OCF_RA_VERSION_MINOR"] = agent.Class == AgentClass.Ocf ? "1" : "0";
        variables["OCF_RESOURCE_TYPE"] = agent.Class == AgentClass.Ocf && agent.Type.Length > 0 ? agent.Type : node.Type.Name;
        variables["OCF_CHECK_LEVEL"] = Math.Min(depth, DeepestOf(node, agent)).ToString(CultureInfo.InvariantCulture);
        if (agent.Class == AgentClass.Ocf)
        {
            variables["OCF_RESOURCE_PROVIDER"] = agent.Provider;
            variables["OCF_RESOURCE_INSTANCE"] = InstanceName(node);
            variables["OCF_RESKEY_CRM_meta_timeout"] = timeoutText;
            variables["OCF_RESKEY_CRM_meta_interval"] = Milliseconds(interval);
            variables["OCF_RESKEY_CRM_meta_name"] = action;
        }
        else
        {
            variables["OCF_RESOURCE_INSTANCE"] = node.Label;
            variables["OCF_RESKEY_RGMANAGER_meta_timeout"] = timeoutText;
            variables["OCF_RESKEY_RGMANAGER_meta_refcnt"] = "0";
        }

        if (agent.Class == AgentClass.Systemd && interval > TimeSpan.Zero)
        {
            variables["OCF_RESKEY_CRM_meta_interval"] = Milliseconds(interval);
            variables[UnitTimeouts.StartVariable] = Milliseconds(TimeoutOf(node, "start", 0));
        }

        if (node.InClone is { } clone)
        {
            CloneRuns.AddEnvironment(clone, node.Name, variables);
        }

        return variables.ToImmutable();
    }

    private static string Milliseconds(TimeSpan time) => ((long)time.TotalMilliseconds).ToString(CultureInfo.InvariantCulture);

    /// <summary>The deepest check that makes sense: a file system that is mounted read-only takes no test file.</summary>
    /// <remarks>
    /// rgmanager's depths mean something else to most heartbeat agents: at 10, apache requires a test URL and mysql a test table.
    /// Such an agent gets a depth only where the configuration names the agent itself.
    /// </remarks>
    private static int DeepestOf(ResourceNode node, AgentCall agent) => agent switch
    {
        { Class: AgentClass.Ocf, Type: "Filesystem" } =>
            agent.Parameters.GetValueOrDefault("options", "").Split(',').Contains("ro") ? ReadDepth : int.MaxValue,
        { Provider: "heartbeat" } when node.Type.Agent is { AgentAttribute: "", ReplacedBy: null } =>
            agent.Type == "LVM-activate" ? ReadDepth : 0,
        _ => int.MaxValue,
    };

    /// <summary>
    /// OCF agents build file names from the instance (state files, pid files), so it holds only characters safe in one, and the
    /// type too: two resources must not share a state file, not even "a b" and "a_b". What is not safe is written as its number.
    /// </summary>
    private static string InstanceName(ResourceNode node) =>
        AgentCall.HasPacemakerEnvironment(node) ? ResourceId.Of(node.Name) : $"{node.Type.Name}_{ResourceId.Of(node.Name)}";
}
