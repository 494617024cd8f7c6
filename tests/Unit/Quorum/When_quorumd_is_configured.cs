using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Health;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Scheduler.Core.Placement.Forecasts;
using Quorate.Tests.Unit.Model;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>Source: qdisk(5).</summary>
public sealed class When_quorumd_is_configured
{
    private const string OneHeuristic = "<quorumd><heuristic program='true'/></quorumd>";

    private static readonly NodeProblem Failed = new() { Check = TieBreaker.FailedCheck, Reason = "score too low" };

    [Theory]
    [InlineData("<quorumd label='q'/>", 2, 1, 2, 2)]
    [InlineData("<cman expected_votes='3'/><quorumd votes='1' master_wins='1'/>", 2, 1, 2, 2)]
    [InlineData("<quorumd/>", 4, 1, 4, 4)]
    [InlineData("<cman expected_votes='6'/><quorumd votes='3'/>", 3, 1, 4, 4)]
    [InlineData("<cman expected_votes='2'/><quorumd votes='2'/>", 4, 2, 4, 4)]
    [InlineData("<cman expected_votes='2'/><quorumd votes='2'/>", 4, 1, 3, 4)]
    [InlineData("<quorumd votes='9'/>", 3, 0, 0, 2)]
    public void Its_votes_count_in_the_cluster_and_in_simulate(string xml, int nodes, int online, int votes, int needed)
    {
        ClusterConfiguration configuration = Configure(xml, nodes);

        MembershipChanged? membership = Evaluate(configuration, online);
        OfflinePlan plan = OfflinePlanner.Plan(
            configuration, [.. configuration.Nodes.Skip(online).Select(node => node.Name)],
            ImmutableDictionary<ServiceName, NodeName>.Empty);

        Assert.Equal((votes, needed, votes >= needed), (membership?.Votes, membership?.VotesNeeded, membership?.IsQuorate));
        Assert.Equal(votes >= needed, plan.IsQuorate);
    }

    [Fact]
    public void A_second_quorumd_is_reported()
    {
        ConfigurationResult read = ClusterConfigurationReader.Read(
            """
            <cluster name="c" config_version="1"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes><quorumd/>
            <quorumd votes="3"/></cluster>
            """,
            Quorate.Model.Resources.ResourceTypeCatalog.BuiltIn);

        Assert.Contains(read.Diagnostics, problem => problem.Line == 2 && problem.Text.Contains("no effect", StringComparison.Ordinal));
    }

    [Fact]
    public void A_majority_of_nodes_is_quorate_whatever_the_votes_and_heuristics()
    {
        var cases = from nodes in Enumerable.Range(1, 5)
                    from votes in Enumerable.Range(0, 7)
                    from expected in Enumerable.Range(1, 15)
                    select (nodes, $"<cman expected_votes='{expected}'/><quorumd votes='{votes}'><heuristic program='true'/></quorumd>");

        foreach ((int nodes, string xml) in cases)
        {
            Assert.DoesNotContain(Read(xml, nodes).Problems, problem => problem.Severity == ConfigSeverity.Error);
            Assert.True(Evaluate(Configure(xml, nodes), (nodes / 2) + 1)?.IsQuorate, xml);
            Assert.True(Evaluate(Configure(xml, nodes), (nodes / 2) + 1, Failed)?.IsQuorate, xml);
        }
    }

    [Theory]
    [InlineData(TieBreaker.FailedCheck, false)]
    [InlineData(TieBreaker.PendingCheck, false)]
    [InlineData("state-disk", true)]
    public void The_last_node_must_pass_its_heuristics(string check, bool isQuorate) =>
        Assert.Equal(isQuorate, Evaluate(Configure(OneHeuristic, 3), 1, Failed with { Check = check })?.IsQuorate);

    [Theory]
    [InlineData(OneHeuristic, false)]
    [InlineData("", true)]
    public void Formation_waits_for_first_results_only_if_there_are_heuristics(string xml, bool hasFormed)
    {
        LeaseRow row = Cluster.Present("n1", "a", 1) with
        {
            Problems = ReportedProblems.Of(Cluster.Beat("n1", "a", 1) with { HeuristicsPending = true }),
        };

        MembershipTransition? next = Cluster.Evaluate(ArbiterState.New, null, TimeSpan.Zero, Configure(xml, 1), row);

        Assert.Equal((hasFormed, hasFormed), (next?.HasFormed, next?.Membership.Nodes[0].Problems is null));
    }

    [Theory]
    [Trait("Message", "1085")]
    [InlineData("<quorumd><heuristic score='1'/></quorumd>")]
    [InlineData("<quorumd min_score='2'><heuristic program='true'/></quorumd>")]
    public void Heuristics_that_cannot_work_are_reported(string xml) => Assert.Equal(["Q1085@1"], Read(xml, 3).Findings());

    [Theory]
    [InlineData("0", true)]
    [InlineData("1", false)]
    [InlineData("011", true)]
    [InlineData("0111", false)]
    [InlineData("011011", true)]
    [InlineData("01110", true)]
    [InlineData("0T", false)]
    public void A_heuristic_loses_its_score_after_tko_failures_or_a_timeout(string exitCodes, bool passes)
    {
        const string Xml = "<quorumd><heuristic program='check -p secret' score='2' tko='3'/><heuristic program='true'/></quorumd>";
        HeuristicScore score = new HeuristicScore(Assert.IsType<TieBreaker>(Configure(Xml, 2).Quorum.TieBreaker)).After(1, 0);

        score = exitCodes.Aggregate(score, (before, code) => before.After(0, code == 'T' ? null : code - '0'));

        Assert.Equal(passes ? null : "quorumd heuristic score 1 is below min_score 2, heuristic 1 (check) is down", score.Problem?.Reason);
    }

    [Fact]
    public void A_restarted_executor_tolerates_tko_failures_from_the_first_run()
    {
        TieBreaker settings = Configure("<quorumd><heuristic program='check' tko='2'/></quorumd>", 2).Quorum.TieBreaker!;

        HeuristicScore score = new HeuristicScore(settings) { IsMember = true }.After(0, 1);

        Assert.Null(score.Problem);
        Assert.NotNull(score.After(0, 1).Problem);
    }

    private static MembershipChanged? Evaluate(ClusterConfiguration configuration, int online, params NodeProblem[] problems) =>
        Cluster.Evaluate(Cluster.Quorate, null, null, configuration,
            [.. Enumerable.Range(1, online).Select(id => Cluster.Leased($"n{id}", "a", 1) with { Problems = problems })])?.Membership;

    private static ClusterConfiguration Configure(string xml, int nodes) =>
        Assert.IsType<ClusterConfiguration>(Read(xml, nodes).Configuration);

    private static ConfigurationResult Read(string xml, int nodes)
    {
        string members = string.Concat(Enumerable.Range(1, nodes).Select(id => $"<clusternode name='n{id}' nodeid='{id}'/>"));
        return Conf.Read(Conf.Cluster($"<clusternodes>{members}</clusternodes>{xml}"));
    }
}
