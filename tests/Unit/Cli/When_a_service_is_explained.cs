using Quorate.Cli.Why;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Cli;

/// <summary>What <c>quorate why</c> and <c>quorate history</c> print.</summary>
public sealed class When_a_service_is_explained
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeZoneInfo.Local.GetUtcOffset(new DateTime(2026, 1, 1, 12, 0, 0)));

    [Fact]
    public void What_runs_nowhere_is_told_with_what_every_node_speaks_against()
    {
        PlacementView why = new()
        {
            Service = Service(ServiceState.Stopped) with { LastOwner = new("n1"), Flags = ["held"] },
            Action = "leavealone",
            Reason = "no node can take it",
            Nodes =
            [
                new NodeScoreView { Node = new("n1"), Score = "illegal", Objection = "it is lost" },
                new NodeScoreView { Node = new("longer"), Score = "best", Objection = "it may still run on n1" },
            ],
        };

        Assert.Equal(
            """
            service:web is stopped, last on n1 [held] since 2026-01-01 12:00:00: because
            Current plan: no node can take it
              n1      illegal  it is lost
              longer  best     it may still run on n1
            """,
            WhyText.Of(why));
    }

    [Fact]
    public void The_node_that_it_would_have_is_told_from_those_that_could_take_it()
    {
        PlacementView why = new()
        {
            Service = Service(ServiceState.Started) with { Owner = new("n2") },
            Action = "leavealone",
            Node = new("n2"),
            Reason = "it runs on n2",
            Nodes = [new NodeScoreView { Node = new("n1"), Score = "good" }, new NodeScoreView { Node = new("n2"), Score = "good" }],
        };

        Assert.Equal(["  n1  good     eligible", "  n2  good     selected"], WhyText.Of(why).Split(Environment.NewLine)[2..]);
    }

    [Theory]
    [InlineData("n2", null, "Successor: n2")]
    [InlineData(null, "it is frozen", "No successor: it is frozen")]
    public void The_second_line_names_the_successor_or_why_there_is_none(string? successor, string? reason, string line)
    {
        ServiceView service = Service(ServiceState.Started) with
        {
            Successor = successor is null ? null : new NodeName(successor), NoSuccessorReason = reason,
        };

        string text = WhyText.Of(new PlacementView { Service = service, Action = "leavealone", Reason = "it runs", Nodes = [] });

        Assert.Equal(line, text.Split(Environment.NewLine)[1]);
    }

    /// <summary>The nodes may look otherwise by now: who was drained then could take it today.</summary>
    [Fact]
    public void The_decision_that_put_it_there_is_told_as_it_was_made()
    {
        PlacementView why = new()
        {
            Service = Service(ServiceState.Started) with { Owner = new("n3") },
            Action = "leavealone",
            Node = new("n3"),
            Reason = "it runs on n3",
            Nodes = [new NodeScoreView { Node = new("n2"), Score = "good" }],
            Last = new()
            {
                At = Noon, Action = "start", Node = new("n3"), Reason = "starting on n3",
                Nodes = [new NodeScoreView { Node = new("n2"), Score = "illegal", Objection = "it is drained by an operator" }, new NodeScoreView { Node = new("n3"), Score = "good" }],
            },
        };

        Assert.Equal(
            ["  n2  good     eligible", "Last decided 2026-01-01 12:00:00: starting on n3", "  n2  illegal  it is drained by an operator", "  n3  good     selected"],
            WhyText.Of(why).Split(Environment.NewLine)[2..]);
    }

    [Fact]
    public void A_transition_is_a_line_and_none_is_said_in_words()
    {
        TransitionView transition = new()
        {
            Id = 1, At = Noon, From = ServiceState.Stopped, To = ServiceState.Starting, Owner = new("n2"), Epoch = 7, Reason = "starting on n2 (best)", Cause = "plan: Start",
        };

        Assert.Equal(
            "2026-01-01 12:00:00  stopped       -> starting      n2  epoch 7  starting on n2 (best) (plan: Start)",
            WhyText.Of(new ServiceName("service:web"), [transition], asked: 2));
        Assert.Equal("No transitions are recorded for service:web.", WhyText.Of(new ServiceName("service:web"), [], asked: 2));
        Assert.EndsWith($"{Environment.NewLine}Older ones, if there are any: --before 1", WhyText.Of(new ServiceName("service:web"), [transition], asked: 1), StringComparison.Ordinal);
    }

    private static ServiceView Service(ServiceState state) => new()
    {
        Name = new("service:web"), State = state, Epoch = 3, Flags = [], Restarts = 0, Since = Noon, Reason = "because",
    };
}
