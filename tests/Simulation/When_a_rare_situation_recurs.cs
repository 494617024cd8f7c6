using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Sites;
using Xunit.Abstractions;

namespace Quorate.Tests.Simulation;

/// <summary>
/// Situations that once violated a rule. A change of the product can give a seed another course, so each test also requires the lines of
/// the transcript that show its situation, in their order. If one is missing, variants of the seed are played until one has them all. The
/// output names that variant, which spares the search next time.
/// </summary>
[Trait("Rule", "S6")]
[Trait("Rule", "S17")]
public sealed class When_a_rare_situation_recurs(ITestOutputHelper output)
{
    private const int VariantsMax = 1_500;
    private const int SettledAt = 10_000;
    private const int FirstCheckWithin = 70_000;

    [Fact]
    [Trait("Rule", "S11")]
    public void A_scheduler_that_has_not_loaded_a_rename_recovers_the_old_name() => Play(
        11_001_465, 552, "service:s1 is renamed to service:s2", "service:s1 Started -> Recoverable", "service:s1 Recoverable -> Recovering");

    [Fact]
    public void An_operator_restarts_a_service_that_keeps_crashing() => Play(
        10_000_116, 0, "accepts restart clone:proxy@n2", "clone:proxy@n2 crashed", "alert: clone:proxy@n2");

    [Fact]
    public void A_fence_by_vote_is_acknowledged_after_its_replica_has_restarted() => Play(
        13_000_674, 0, "sends Off to the device of n1", "is gone, I looked", "sends On to the device of n1");

    [Fact]
    public void The_server_that_is_fencing_is_fenced_by_force() => PlayAroundPowerOff(
        "quorum 1: sends Off to the device of n2", "operator: fence n1 n1-1 --force",
        "Fencing of node n1 requested (fence1): Success", "n2 is off: Fenced", "n1 is off: Fenced");

    [Fact]
    public void The_target_rejoins_before_its_device_acts() => PlayAroundPowerOff(
        "sends Off to the device of n2", "n2-2 becomes Live", "a fence that began before it rejoined has not ended",
        "n2 is off: Fenced");

    /// <summary>The replica starts again when the data is gone.</summary>
    [Fact]
    public void The_node_of_an_outdated_server_gets_services_while_its_data_is_discarded() => Play(
        5_001_051, 0, "pair n1: setting the database aside", "n1-4 becomes Live", "executor of n1: Start of service", "quorum 1: starts",
        "pair n1: joining etcd");

    [Fact]
    public void A_forced_survivor_boots_while_its_outdated_peer_runs() => Play(
        5_005_587, 0, "operator: confirms StartAlone on n1", "n1 is off: Failed", "n2 is promoted", "n1 boots",
        "pair n2: stopping all services and setting the database aside");

    [Fact]
    public void The_fencing_server_shuts_down_with_both_others_off() => Play(
        5_007_948, 0, "n1 is off: Fenced", "quorum 2: sends Off to the device of n3", "n3 is off: Fenced", "n2 is off: ShutDown",
        "quorum 2: Switching node n3 on: this replica restarted while fencing it");

    [Fact]
    public void The_database_forgets_the_maintenance_that_a_node_still_observes() => Play(
        7_000_314, 3, "operator: maintenance is on", "the database goes back to the copy of n2", "#1130: ", "operator: maintenance is off");

    [Fact]
    public void A_counter_fence_loses_commits_of_the_server_that_fenced_first() => Play(
        8_000_010, 1, "the device of n2 switches a spare outlet", "pair n1: continuing alone", "n1 is off: Fenced",
        "pair n2: continuing alone", "the database goes back to the copy of n2", "#1124: Node n2");

    [Fact]
    public void The_former_primary_survives_its_fence_and_fences_in_turn() => Play(
        8_000_079, 0, "the device of n1 switches a spare outlet", "n2 is promoted", "n2 is off: Fenced", "pair n1: continuing alone");

    [Fact]
    public void A_slow_device_acts_after_an_operator_has_confirmed_and_restored_the_power() => Play(
        6_000_341, 0, "operator: confirms PoweredOff on n1", "sends Off to the device of n2", "PowerLoss of n2 ends", "n2 is off: Fenced");

    [Fact]
    public void The_fence_of_a_replica_waits_for_the_database_while_the_peer_begins_its_own() => Play(
        9_000_689, 5, "quorum 2: Fencing of node n1, incarnation n1-1, begins (claim 1)",
        "quorum 2: A database statement for fencing failed", "pair n1: sends Off to the device of n2", "n2 is off: Fenced",
        "begins (claim 2)");

    /// <summary>The plan of this seed has a witness.</summary>
    [Fact]
    [Trait("Rule", "S20")]
    public void The_witness_keeps_the_standby_running_for_45_s_after_the_servers_lose_each_other() => Script(5_000_046, world =>
    {
        SiteSchedule schedule = new(world, SitePlan.Draw(world.Chance) with { HasDevices = false });
        Site site = schedule.Site;
        world.RunUntil(SettledAt);
        SiteMachine standby = site.Servers.Single(server => server.Postgres != site.Database.Primary);
        int[] Running() => [.. site.Servers.OrderBy(server => server == standby).Select(server => server.Node?.Running.Count ?? 0)];
        (int[] before, standby.IsSilent, site.AreServersApart) = (Running(), true, true);

        bool hasChanged = world.RunUntil(() => !Running().SequenceEqual(before), 45_000);
        bool hasMoved = world.RunUntil(() => Running().SequenceEqual([before.Sum(), 0]), 20_000);
        (standby.IsSilent, site.AreServersApart) = (false, false);
        schedule.Settle(FirstCheckWithin, "after the link has returned");

        Assert.Equal((Layout.Witness, true, false, true), (site.Layout, before[1] > 0, hasChanged, hasMoved));
    });

    /// <summary>The link returns just after n1 has sent its command. The plan of this seed is a pair with slow devices.</summary>
    [Fact]
    public void A_replica_is_asked_to_fence_the_peer_whose_cancelled_command_is_under_way()
    {
        string[] situation =
            ["pair n1: sends Off to the device of n2", "CableCut of n2 ends", "Fencing of node n1 requested (fence", "n2 is off: Fenced"];

        IEnumerable<List<string>> runs =
            from variant in Enumerable.Range(0, 300)
            select Script(5_001_140 + (ulong)variant, world => new SiteSchedule(world, PlanOf(3_400 + (variant % 6 * 100))).Play());

        Assert.NotNull(runs.FirstOrDefault(transcript => FirstMissing(transcript, situation) is null));

        static SitePlan PlanOf(int cut) => SitePlan.Draw(new Chance(5_001_140)) with
        {
            Steps =
            [
                new(Disturbance.CableCut, 1, Begins: true, cut), new(Disturbance.CableCut, 1, Begins: false, 100),
                new(Disturbance.Fence, 0, Begins: true, 5_000),
            ],
        };
    }

    /// <summary>The guard dies in each millisecond around the start of a check. An exception in the executor is a violation.</summary>
    [Fact]
    public void A_status_check_that_loses_its_guard_does_not_crash_the_exiting_executor()
    {
        long checkAt = 0;
        Script(0, world =>
        {
            NodeMachine node = StartCluster(world);
            while (node.Agents.Count == 0 && world.Now < FirstCheckWithin)
            {
                world.RunUntil(checkAt = world.Now + 1);
            }
        });
        List<bool> wasChecking = [];

        List<string>[] transcripts = [.. Enumerable.Range(-10, 12).Select(offset => Script(0, world =>
        {
            NodeMachine node = StartCluster(world);
            world.RunUntil(checkAt + offset);
            wasChecking.Add(node.Agents.Count > 0);
            node.Guard?.Die();
            world.RunUntil(world.Now + 1_000);
        }))];

        Assert.Equal([false, true], wasChecking.Distinct().Take(2));
        Assert.All(transcripts, transcript => Assert.Null(FirstMissing(transcript, ["guard of n1: killed", "the executor is exiting"])));
    }

    /// <summary>Returns the node that runs the service web.</summary>
    private static NodeMachine StartCluster(World world)
    {
        SimulatedCluster cluster = new(world, new ClusterSetup(RandomConfiguration.Fixed(false, false), true, 3_000, QuorumReplicas: 3));
        cluster.Start();
        world.RunUntil(SettledAt);
        return cluster.Machines[0];
    }

    private void Play(ulong seed, int firstVariant, params string[] situation)
    {
        int found = Enumerable.Range(firstVariant, VariantsMax).FirstOrDefault(Shows, -1);

        output.WriteLine($"seed {seed}, variant {found}");
        Assert.True(found >= 0, "no variant shows the situation");

        bool Shows(int variant)
        {
            List<string> transcript = [];
            Outcome outcome = OnOwnThread(() => Schedule.Play(seed, Mutation.None, hasSlowEvaluators: false, transcript, variant));
            Assert.True(outcome.Violations.Count == 0, $"variant {variant}: {string.Join("; ", outcome.Violations)}");
            return FirstMissing(transcript, situation) is null;
        }
    }

    /// <summary>Varies a plan that cuts n2 off, then fences n1 and ends the cut, until that happens just after the power-off.</summary>
    private static void PlayAroundPowerOff(params string[] situation)
    {
        const ulong Seed = 5_008_254;
        SitePlan plan = SitePlan.Draw(new Chance(Seed));
        IEnumerable<List<string>> runs =
            from variant in Enumerable.Range(0, 60)
            let steps = plan.Steps.SetItem(0, plan.Steps[0] with { PauseMilliseconds = 5_400 + (variant % 4 * 200) })
            select Script(Seed + (ulong)variant, world => new SiteSchedule(world, plan with { Steps = steps }).Play());

        Assert.NotNull(runs.FirstOrDefault(transcript => FirstMissing(transcript, situation) is null));
    }

    /// <summary>Returns the transcript of steps that have violated no rule.</summary>
    private static List<string> Script(ulong seed, Action<World> steps) => OnOwnThread(() =>
    {
        List<string> transcript = [];
        World world = new(seed, Mutation.None, hasSlowEvaluators: false, transcript);
        steps(world);
        Assert.Empty(world.Violations);
        return transcript;
    });

    /// <summary>A world must not run in the test runner's synchronization context.</summary>
    private static T OnOwnThread<T>(Func<T> play) =>
        Task.Factory.StartNew(play, default, TaskCreationOptions.LongRunning, TaskScheduler.Default).Result;

    private static string? FirstMissing(List<string> transcript, string[] phrases)
    {
        int next = 0;
        foreach (string phrase in phrases)
        {
            next = transcript.FindIndex(next, line => line.Contains(phrase, StringComparison.Ordinal)) + 1;
            if (next == 0)
            {
                return phrase;
            }
        }

        return null;
    }
}
