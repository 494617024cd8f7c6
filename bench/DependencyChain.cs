using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Bench;

/// <summary>Three nodes, and services of which each needs the one before. Every method returns how many services would run.</summary>
internal sealed class DependencyChain(int length, bool isColocated = false)
{
    private readonly string _text = $"""
        <cluster name="chain" config_version="1">
          <clusternodes>{Each(0, 3, node => $"<clusternode name='n{node}' nodeid='{node + 1}'/>")}</clusternodes>
          <rm>
            {Each(0, length, link => $"<service name='s{link}'/>")}
            <dependencies>{Each(1, length, link => Dependency(link, isColocated))}</dependencies>
          </rm>
        </cluster>
        """;

    /// <summary>As <c>quorate simulate FILE</c>.</summary>
    public int Offline() => OfflinePlanner.Plan(Read(), [], []).Services.Count(plan => plan.Node is not null);

    /// <summary>As the preview of a configuration that adds the chain.</summary>
    public int Preview() => Foretell(record => record, []);

    /// <summary>As <c>quorate simulate --disable</c> of the first link, which stops all others before it.</summary>
    public int Disable() => Foretell(
        record => record with
        {
            State = ServiceState.Started, Owner = new("n0"), OwnerIncarnation = new("n0"), Epoch = 1, WasEvaluated = true,
        },
        [(CommandKind.Disable, new("service:s0"))]);

    private static string Each(int from, int end, Func<int, string> element) =>
        string.Join('\n', Enumerable.Range(from, end - from).Select(element));

    private static string Dependency(int link, bool isColocated) =>
        $"<dependency name='s{link}'><target name='s{link - 1}' require='always' {(isColocated ? "colocate='always'" : "")}/></dependency>";

    private ClusterConfiguration Read() => ClusterConfigurationReader.Read(_text, ResourceTypeCatalog.BuiltIn).Configuration
        ?? throw new InvalidOperationException("the generated configuration is unreadable");

    private int Foretell(Func<ServiceRecord, ServiceRecord> prepare, (CommandKind, ServiceName)[] commands)
    {
        ClusterConfiguration configuration = Read();
        DateTimeOffset now = DateTimeOffset.UnixEpoch;
        PlacementSituation situation = new()
        {
            Configuration = configuration,
            Now = now,
            Membership = new MembershipView(1, true, configuration.Nodes.Select(node => new MemberNode
            {
                Name = node.Name,
                Id = node.Id,
                State = NodeState.Online,
                Votes = 1,
                Incarnation = new Incarnation(node.Name.Value),
                Since = now,
                CanSearch = true,
            })),
            Services = [.. configuration.Services.Select(service => prepare(ServiceRecord.New(service.Name, now)))],
        };
        ForecastInquiry inquiry = new()
        {
            Situation = situation,
            Causes = [new PlacementEvent.ConfigurationChanged()],
            ChangeOf = _ => null,
            Commands = [.. commands],
        };
        return Forecast.Of(inquiry).Services.Count(service => service.Node is not null);
    }
}
