using System.Globalization;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Failsafe;
using Quorate.Tests.Simulation.Honesty;
using Quorate.Tests.Simulation.Leasing;
using Quorate.Tests.Simulation.Pair;
using Quorate.Tests.Simulation.Repair;
using Quorate.Tests.Simulation.Sites;
using Quorate.Tests.Simulation.Successors;
using Quorate.Tests.Simulation.Upkeep;

namespace Quorate.Tests.Simulation;

/// <summary>One schedule: a cluster forms, everything goes wrong for a while, everything heals, and all is judged. A seed is all there is to it.</summary>
internal static class Schedule
{
    /// <summary>Schedules from this seed on have failsafe, and faults aimed at it. Lower seeds play a cluster with failsafe off.</summary>
    public const ulong FirstFailsafeSeed = 1_000_001;

    /// <summary>From this seed to the first with failsafe, nodes search before a start. Even seeds move guests by hand.</summary>
    public const ulong FirstSearchSeed = 500_001;

    /// <summary>From this seed to the first with clones, the lease time and the ride-through time change amid the faults.</summary>
    public const ulong FirstTermsSeed = 1_250_001;

    /// <summary>From this seed to the first of the database servers, the cluster has clones. Odd seeds have failsafe.</summary>
    public const ulong FirstCloneSeed = 1_500_001;

    /// <summary>From this seed on, a schedule plays the database servers and the quorum replicas' early release.</summary>
    public const ulong FirstFailoverSeed = 2_000_001;

    /// <summary>From this seed on, three servers repair their engines.</summary>
    public const ulong FirstRepairSeed = 2_500_001;

    /// <summary>From this seed on, a port is closed or a server is slow, and every machine stays alive.</summary>
    public const ulong FirstPartialSeed = 2_750_001;

    /// <summary>From this seed on, the early release with two servers and a witness.</summary>
    public const ulong FirstWitnessSeed = 3_000_001;

    /// <summary>From this seed on, a schedule plays two servers that fence each other.</summary>
    public const ulong FirstPairSeed = 4_000_001;

    /// <summary>From this seed on, a schedule plays whole machines in one of the installed layouts.</summary>
    public const ulong FirstSiteSeed = 5_000_001;

    /// <summary>From this seed on, the machines have ride-through, and a schedule begins with an outage of their switch.</summary>
    public const ulong FirstRideThroughSeed = 6_000_001;

    /// <summary>From this seed on, a server with a broken fence agent is cut off instead, before the other disturbances.</summary>
    public const ulong FirstBrokenAgentSeed = 7_000_001;

    /// <summary>From this seed on, a server's device switches a spare outlet or another machine.</summary>
    public const ulong FirstMiswiredSeed = 8_000_001;

    /// <summary>From this seed on, a machine is rolled back, replaced, restored, hung or starved.</summary>
    public const ulong FirstUpkeepSeed = 9_000_001;

    /// <summary>From this seed on, daemons fail as real ones do, and the results of commands and the findings are judged.</summary>
    public const ulong FirstHonestySeed = 10_000_001;

    /// <summary>From this seed on, the configuration is edited amid the faults. Two seeds of three have failsafe.</summary>
    public const ulong FirstEditSeed = 11_000_001;

    /// <summary>From this seed on, services have successors, and three replicas fence without the database. Odd seeds have edits.</summary>
    public const ulong FirstSuccessorSeed = 12_000_001;

    /// <summary>From this seed on, whole machines have successors. Odd seeds have ride-through.</summary>
    public const ulong FirstSuccessorSiteSeed = 13_000_001;

    private const int CalmMin = 2_500;
    private const int CalmMax = 6_000;
    private const int TroubleMin = 8_000;
    private const int TroubleMax = 20_000;
    private const int FaultEveryMax = 750;
    private const int SettledWithin = 240_000;
    private const int LookEvery = 500;
    private const int EventsMax = 400_000;
    private const int EventsMin = 500;

    public static bool HasChangingTerms(ulong seed) => seed is >= FirstTermsSeed and < FirstCloneSeed;

    public static bool HasClones(ulong seed) =>
        seed is (>= FirstCloneSeed and < FirstFailoverSeed) or (>= FirstHonestySeed and < FirstEditSeed);

    public static bool HasEdits(ulong seed) =>
        seed is >= FirstEditSeed and < FirstSuccessorSeed || (seed is >= FirstSuccessorSeed and < FirstSuccessorSiteSeed && seed % 2 == 1);

    /// <summary>Plays the schedule of a seed.</summary>
    /// <param name="seed">Any.</param>
    /// <param name="mutation">The rule to break.</param>
    /// <param name="hasSlowEvaluators">True where evaluators take their time between planning and applying.</param>
    /// <param name="transcript">Takes the transcript; null where nobody reads it.</param>
    public static Outcome Play(ulong seed, Mutation mutation, bool hasSlowEvaluators, List<string>? transcript, int variant = 0)
    {
        World world = new(seed, mutation, hasSlowEvaluators, transcript);
        if (seed is (>= FirstFailoverSeed and < FirstEditSeed) or >= FirstSuccessorSiteSeed)
        {
            TimeSpan ride = seed >= FirstRideThroughSeed ? TimeSpan.FromMinutes(1) : TimeSpan.Zero;
            SitePlan Plan() => SitePlan.Draw(world.Chance) with { RideThrough = ride };
            Action play = seed >= FirstSuccessorSiteSeed
                ? new SiteSchedule(world, Plan() with { HasDevices = true, RideThrough = ride * (seed % 2) }).Play
                : seed >= FirstHonestySeed ? new HonestySchedule(world).Play
                : seed >= FirstUpkeepSeed ? new SiteUpkeep(new(world, Plan() with { HasUpkeep = true, RideThrough = default })).Play
                : seed >= FirstMiswiredSeed ? new SiteSchedule(world, Plan() with { HasDevices = true }).PlayMiswired
                : seed >= FirstBrokenAgentSeed ? new SiteSchedule(world, Plan().WithBrokenAgent(world.Chance)).Play
                : seed >= FirstSiteSeed ? new SiteSchedule(world, Plan()).Play
                : seed >= FirstPairSeed ? new PairSchedule(world).Play
                : seed is >= FirstPartialSeed and < FirstWitnessSeed ? new PartialSchedule(world).Play
                : seed is >= FirstRepairSeed and < FirstPartialSeed ? new RepairSchedule(world).Play
                : new FailoverSchedule(world, seed >= FirstWitnessSeed).Play;
            world.Chance.Skip(variant);
            play();
            return new Outcome(seed, world.Events, world.Now, world.Violations);
        }

        return Play(seed, world, variant);
    }

    private static Outcome Play(ulong seed, World world, int variant)
    {
        SimulatedCluster cluster = new(world);
        world.Chance.Skip(variant);
        Operator @operator = new(cluster);
        Faults faults = new(cluster, @operator);
        world.Tell($"seed {seed}: {cluster.Configuration.Services.Length} services, {(cluster.IsSelfFencing ? "self-fencing nodes" : "fence devices alone")}");
        cluster.Start();
        long trouble = world.Chance.Between(CalmMin, CalmMax);
        TakeoverFaults? takeovers = world.HasSuccessors ? new(cluster, faults, @operator) : null;
        takeovers?.PlayCalmTakeover();
        FailsafeFaults? failsafe = world.HasFailsafe ? new FailsafeFaults(cluster, faults, @operator) : null;
        trouble += failsafe?.PlanHarmlessOutage(trouble) ?? 0;
        failsafe?.PlanSlowCommits(trouble, seed);
        long healing = world.Now + trouble + world.Chance.Between(TroubleMin, TroubleMax);
        world.After(trouble, null, () =>
        {
            faults.Begin();
            if (world.HasChangingTerms)
            {
                new TermChanges(cluster).InjectUntil(healing);
            }

            cluster.Editor?.InjectUntil(healing);
            takeovers?.DisturbTakeoversUntil(healing);
            Action inject = failsafe is not null ? takeovers?.Beside(failsafe.Inject) ?? failsafe.Inject
                : world is { HasSearch: true, HasClones: false, HasEdits: false } && seed % 2 == 0 ? new HandMigration(cluster).Inject
                : faults.Inject;
            InjectUntil(world, world.HasClones ? new CloneFaults(cluster, @operator, inject).Inject : inject, healing);
        });
        bool isHealed = false;
        bool isSettled = false;
        long lookAt = healing;
        while (!isSettled && world.Violations.Count == 0 && world.Events < EventsMax && world.Step())
        {
            if (world.Now >= healing && !isHealed)
            {
                faults.HealAll();
                isHealed = true;
            }

            if (isHealed && world.Now >= lookAt)
            {
                lookAt = world.Now + LookEvery;
                isSettled = world.Events >= EventsMin && cluster.Judge.Unsettled() is null;
                @operator.WantAllStarted();
                cluster.Editor?.Finish(@operator);
                @operator.Acknowledge();
                @operator.SwitchOn();
                @operator.AcceptArbiter();
                failsafe?.ForgetLeasesOfGoneReplicas(after: healing + (SettledWithin / 2));
                Expire(world, cluster, healing + SettledWithin);
            }
        }

        if (!isSettled && world.Violations.Count == 0)
        {
            world.Violate(string.Create(CultureInfo.InvariantCulture, $"after {world.Events} events it is not over: {cluster.Judge.Unsettled()}"));
        }

        return new Outcome(seed, world.Events, world.Now, world.Violations);
    }

    private static void Expire(World world, SimulatedCluster cluster, long latest)
    {
        if (world.Now > latest && cluster.Judge.Unsettled() is { } unsettled)
        {
            world.Violate($"long after everything healed: {unsettled}");
        }
    }

    private static void InjectUntil(World world, Action inject, long end)
    {
        if (world.Now < end)
        {
            inject();
            world.After(world.Chance.Between(1, FaultEveryMax), null, () => InjectUntil(world, inject, end));
        }
    }
}
