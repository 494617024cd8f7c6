using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_many_services_move
{
    private static readonly PlacementEvent Sweep = new PlacementEvent.Sweep();

    private readonly Cluster _cluster = new Cluster("n1", "n2", "n3").Domain("home", "n1(1) n2(2) n3(3)", ordered: true);

    private int Stopping => _cluster.Records.Values.Count(record => record.State == ServiceState.Stopping);

    [Fact]
    public void A_failback_stops_only_a_few_at_a_time_and_forgets_none()
    {
        Add("web", 200, "n2");

        Evaluate(Cluster.Up("n1"));
        int first = Stopping;
        Evaluate(Sweep);
        int second = Stopping;
        for (int round = 0; round < 13; round++)
        {
            FinishMoves();
            Evaluate(Sweep);
        }

        Assert.Equal((16, 16), (first, second));
        Assert.All(_cluster.Records.Values, record => Assert.Equal((ServiceState.Started, "n1"), (record.State, record.Owner?.Value)));
    }

    [Fact]
    public void Slow_stops_let_others_begin_but_no_more_than_a_node_starts_at_once()
    {
        Add("web", 200, "n1");
        _cluster.Drained.Add("n1");

        for (int round = 0; round < 20; round++)
        {
            Evaluate(Sweep);
            _cluster.Now += TimeSpan.FromSeconds(6);
        }

        Assert.Equal(128, Stopping);
    }

    [Theory]
    [InlineData(false, 44)]
    [InlineData(true, 0)]
    public void A_drain_onto_failing_nodes_stops_only_its_first_services(bool isShutdown, int running)
    {
        Add("web", 60, "n1");
        _cluster.Records.Keys.ToList().ForEach(name => _cluster.With(name.Name, record => record with { Checks = new() }));
        (isShutdown ? _cluster.HandingOver : _cluster.Drained).Add("n1");

        for (int round = 0; round < 40; round++)
        {
            Evaluate(Sweep);
            foreach (ServiceRecord record in _cluster.Records.Values.Where(record => record.Pending is not null).ToList())
            {
                bool isStart = record.Pending!.Action == NodeAction.Start;
                _cluster.Ends(record.Name.Name, isStart ? OperationOutcome.Failed : OperationOutcome.Succeeded, isRunning: false);
            }

            _cluster.Now += TimeSpan.FromSeconds(0.5);
        }

        Assert.Equal(running, _cluster.Records.Values.Count(record => record.State == ServiceState.Started));
    }

    [Fact]
    public void An_edit_of_services_that_have_run_for_long_takes_turns_too()
    {
        string[] names = [.. Enumerable.Range(0, 40).Select(number => $"web{number:000}")];
        string Services(string file) =>
            string.Concat(names.Select(name => $"""<service name="{name}"><script name="{name}" file="/{file}/{name}"/></service>"""));
        _cluster.InForce(1, Services("old"));
        Array.ForEach(names, name => _cluster.Running(name, "n1"));
        _cluster.InForce(2, Services("new")).Now += TimeSpan.FromHours(1);

        Evaluate(Sweep);
        Evaluate(Sweep);

        Assert.Equal(16, _cluster.Records.Values.Count(record => record.Pending is not null));
    }

    [Fact]
    public void Recoveries_go_first()
    {
        Add("web", 5, "n2");
        Add("lost", 40, "n3");
        _cluster.Node("n3", NodeState.Fenced);

        Evaluate(new PlacementEvent.NodeChanged([new("n1")], [new("n3")]));

        Assert.Equal((0, 40), (Stopping, _cluster.Records.Values.Count(record => record.State == ServiceState.Starting)));
    }

    [Fact]
    public void Services_that_keep_failing_do_not_hold_up_a_move()
    {
        Add("broken", 200, "n1");
        Add("web", 1, "n2");
        foreach (int number in Enumerable.Range(0, 200))
        {
            _cluster.With($"broken{number:000}", record => record with { ShortRuns = Flapping.Threshold })
                .StatusFails($"broken{number:000}");
        }

        Evaluate(Cluster.Up("n1"));

        Assert.Equal(ServiceState.Stopping, _cluster["web000"].State);
    }

    [Fact]
    public void Services_that_are_tied_have_one_turn()
    {
        Add("web", 40, "n1");
        _cluster.Ties("web000", "web039", colocate: Colocation.Never).Running("web039", "n2").Drained.UnionWith(["n1", "n2"]);
        _cluster.Ties("web001", "web038", colocate: Colocation.Never).Running("web038", "n2");
        Dictionary<ServiceName, ServicePlan> plans = _cluster.Plan(Sweep).Services.ToDictionary(plan => plan.Service);

        string[] deferred = [.. MovePacing.Deferrals(_cluster.Placement, plans).Select(plan => plan.Service.Name)];

        Assert.Contains("web037", deferred);
        Assert.Empty(deferred.Intersect(["web000", "web001", "web038", "web039"]));
    }

    private void Add(string prefix, int count, string node)
    {
        foreach (string name in Enumerable.Range(0, count).Select(number => $"{prefix}{number:000}"))
        {
            _cluster.Service(name, "home").Running(name, node);
        }
    }

    private void Evaluate(PlacementEvent cause)
    {
        Dictionary<ServiceName, ServicePlan> plans = _cluster.Plan(cause).Services.ToDictionary(plan => plan.Service);
        MovePacing.Deferrals(_cluster.Placement, plans).ForEach(deferral => plans[deferral.Service] = deferral);
        plans.Values.ToList()
            .ForEach(plan => _cluster.Keep(plan.Service.Name, Lifecycle.Apply(_cluster.Situation(plan.Service.Name), plan)));
    }

    private void FinishMoves()
    {
        foreach (string name in _cluster.Records.Values.Where(record => record.Pending is not null)
            .Select(record => record.Name.Name).ToList())
        {
            _cluster.Ends(name, OperationOutcome.Succeeded, isRunning: false);
            _cluster.Place(name);
            _cluster.Ends(name, OperationOutcome.Succeeded, isRunning: true);
        }
    }
}
