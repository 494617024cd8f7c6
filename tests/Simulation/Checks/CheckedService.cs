using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Findings;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Honesty;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Checks;

/// <summary>A cluster with one service, web, that starts on n1 and has a request check with the default settings.</summary>
internal sealed class CheckedService
{
    public const string Daemon = "<ocf name='app' agent='test:Thing'><action name='status' depth='*' interval='5'/></ocf>";
    public const string Check = "<check name='page' command='true'/>";

    public const int Passes = 0;
    public const int Busy = 1;
    public const int Refuses = 124;

    public static readonly ServiceName Name = ServiceName.Parse("web");

    private readonly Operator _operator;
    private long _startedAt;

    public CheckedService(string attributes = "", string resources = Daemon + Check, int nodes = 3)
    {
        string members =
            string.Concat(Enumerable.Range(1, nodes).Select(node => $"<failoverdomainnode name='n{node}' priority='{node}'/>"));
        ClusterConfiguration read = ClusterConfigurationReader.Read(
            $"""
            <cluster name='simulated' config_version='1'>
              <clusternodes>
                <clusternode name='n1' nodeid='1'/><clusternode name='n2' nodeid='2'/><clusternode name='n3' nodeid='3'/>
              </clusternodes>
              <rm>
                <failoverdomains>
                  <failoverdomain name='d' ordered='1' restricted='1' nofailback='1'>{members}</failoverdomain>
                </failoverdomains>
                <service name='web' domain='d' {attributes}>{resources}</service>
              </rm>
            </cluster>
            """, ResourceTypeCatalog.BuiltIn).Configuration!; // The text is well-formed.
        World world = new(seed: 0, Mutation.None, hasSlowEvaluators: false, null) { Chance = new(seed: null), HasFailsafe = true };
        ClusterConfiguration configuration = RandomConfiguration.Fixed(hasDevices: false, hasGuest: false)
            with { FailoverDomains = read.FailoverDomains, Services = read.Services };
        Cluster = new(world, new ClusterSetup(configuration, IsSelfFencing: true, Ttl: 10_000, QuorumReplicas: 3))
        {
            Request = (machine, check) => !machine.Running.ContainsKey(Name) ? Refuses
                : check == "check:wrong" ? Busy : Response(machine.Name.Value, (world.Now - _startedAt) / 1000),
        };
        world.Noted += line =>
        {
            if (line.EndsWith($": {Name} runs", StringComparison.Ordinal))
            {
                Starts.Add(line.Split(':')[0]);
                _startedAt = world.Now;
            }
        };
        _operator = new(Cluster);
        Cluster.Start();
    }

    public SimulatedCluster Cluster { get; }

    /// <summary>The exit code of the check, from the node and the seconds since the daemon's start; null for a timeout.</summary>
    public Func<string, long, int?> Response { get; set; } = static (_, _) => Passes;

    /// <summary>The node of each start so far.</summary>
    public List<string> Starts { get; } = [];

    public ServiceView Status => new ClusterReport(Cluster).Status().Services.Single();

    public FindingView? Finding => ServiceFindings.Of(Cluster.Configuration, new ClusterReport(Cluster).Status()).SingleOrDefault();

    public NodeMachine Owner => Cluster.MachineOf(Status.Owner.GetValueOrDefault());

    public bool Works => Status is { Health: ServiceHealth.Ok, CheckResult: CheckResult.Passed };

    public CheckedService Wait(int seconds)
    {
        Cluster.World.RunUntil(Cluster.World.Now + (1000L * seconds));
        Assert.Empty(Cluster.World.Violations);
        return this;
    }

    public CheckedService Command(string command, string? node = null)
    {
        _operator.Send(Name, command, node is null ? null : new NodeName(node));
        return this;
    }

    /// <summary>Lets the check pass once, and then gives these responses.</summary>
    public CheckedService Then(Func<string, long, int?> response)
    {
        Assert.True(Wait(30).Works, Status.HealthReason);
        Response = response;
        return this;
    }
}
