using System.Collections.Immutable;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Sites;

internal enum Layout
{
    Pair,
    Witness,
    Three,
}

/// <summary>A fault or an operator's action. Each lasts until a later step ends it.</summary>
internal enum Disturbance
{
    PowerLoss,

    /// <summary>The machine keeps running, but would not boot.</summary>
    Broken,

    /// <summary>The machine reaches no other, although it has a carrier.</summary>
    CableCut,
    CarrierLoss,
    FailingHeuristics,
    FailedStop,
    DeviceOutage,
    Maintenance,
    Drain,
    Shutdown,

    /// <summary>All machines are shut down in a random order, and all but this one are started again.</summary>
    ShutdownOfAll,
    Fence,
    BrokenAgent,
}

/// <summary>The beginning or the end of a disturbance.</summary>
internal sealed record SiteStep(Disturbance Kind, int Machine, bool Begins, int PauseMilliseconds);

/// <summary>An installation and what happens to it. It is drawn first, so that a seed keeps it when the code changes.</summary>
internal sealed record SitePlan(Layout Layout, ImmutableArray<SiteStep> Steps, ImmutableArray<int> ShutdownOrder)
{
    private static readonly Disturbance[] Faults =
    [
        Disturbance.PowerLoss, Disturbance.PowerLoss, Disturbance.Broken, Disturbance.CableCut, Disturbance.CableCut,
        Disturbance.CarrierLoss, Disturbance.FailingHeuristics, Disturbance.FailedStop, Disturbance.FailedStop, Disturbance.DeviceOutage,
    ];

    private static readonly Disturbance[] Actions =
        [Disturbance.Maintenance, Disturbance.Drain, Disturbance.Shutdown, Disturbance.ShutdownOfAll, Disturbance.Fence];

    public bool HasDevices { get; init; }

    /// <summary>The first node's device has the delay that init adds to a pair.</summary>
    public bool HasDelay { get; private init; }

    /// <summary>A machine without its link still reaches the devices.</summary>
    public bool HasDeviceNetwork { get; private init; }

    /// <summary>The longest time that a device takes for a command.</summary>
    public int DeviceMilliseconds { get; private init; }

    public int DeviceFailuresPerThousand { get; private init; }

    /// <summary>After each step, the operator acknowledges a machine that is off and awaited.</summary>
    public bool Acknowledges { get; private init; }

    /// <summary>The operator fences with <c>--force</c>.</summary>
    public bool Forces { get; private init; }

    /// <summary>The machines run quorate-check and quorate-repair, and choose a broker.</summary>
    public bool HasUpkeep { get; init; }

    public TimeSpan RideThrough { get; init; }

    public static SitePlan Draw(Chance chance)
    {
        Layout layout = chance.OneOf([Layout.Pair, Layout.Pair, Layout.Witness, Layout.Three]);
        int machines = layout == Layout.Pair ? 2 : 3;
        return new(layout, DrawSteps(chance, layout, machines), [.. Shuffle(chance, Enumerable.Range(0, machines))])
        {
            HasDevices = chance.PerThousand(900),
            HasDelay = layout != Layout.Three && chance.PerThousand(500),
            HasDeviceNetwork = layout == Layout.Pair || chance.PerThousand(700),
            DeviceMilliseconds = chance.OneOf([300, 1_000, 2_000, 3_000]),
            DeviceFailuresPerThousand = chance.OneOf([0, 0, 100, 300]),
            Acknowledges = chance.PerThousand(600),
            Forces = chance.PerThousand(250),
        };
    }

    /// <summary>The exit status of a broken agent's commands, and its message. Its <c>status</c> exits with 2.</summary>
    public (int Code, string Error)? AgentFault { get; private init; }

    public SitePlan WithBrokenAgent(Chance chance)
    {
        int server = chance.Below(Layout == Layout.Three ? 3 : 2);
        SiteStep broken = new(Disturbance.BrokenAgent, server, Begins: true, 0);
        SiteStep cut = new(Disturbance.CableCut, server, Begins: true, chance.Between(5_000, 20_000));
        return this with
        {
            HasDevices = true,
            AgentFault = chance.OneOf([(2, "Syntax error: end of file unexpected"), (2, "no such port"), (2, ""), (1, "")]),
            Steps =
            [
                broken, cut, .. Steps.Insert(chance.Below(Steps.Length), cut with { Begins = false, PauseMilliseconds = 500 }),
                broken with { Begins = false },
            ],
        };
    }

    public override string ToString() => $"{Layout}, " + (!HasDevices ? "no devices"
        : $"devices take {DeviceMilliseconds} ms, fail {DeviceFailuresPerThousand} in 1000, and have {(HasDelay ? "a" : "no")} delay");

    private static ImmutableArray<SiteStep> DrawSteps(Chance chance, Layout layout, int machines)
    {
        int Pause() => chance.OneOf([chance.Between(0, 500), chance.Between(500, 6_000), chance.Between(6_000, 20_000)]);
        int MachineFor(Disturbance kind) => chance.Below(
            layout == Layout.Witness && kind is > Disturbance.CarrierLoss and not (Disturbance.Shutdown or Disturbance.ShutdownOfAll)
                ? 2 : machines);

        Disturbance[] kinds = [chance.OneOf(Faults), chance.OneOf(Faults), .. Shuffle(chance, Actions).Take(chance.Between(0, 2))];
        List<SiteStep> steps = [.. Shuffle(chance, kinds).Select(kind => new SiteStep(kind, MachineFor(kind), Begins: true, Pause()))];
        foreach (SiteStep begun in Shuffle(chance, steps).Where(step => step.Kind != Disturbance.Fence))
        {
            int position = chance.PerThousand(700) ? steps.Count : chance.Between(steps.LastIndexOf(begun) + 1, steps.Count);
            steps.Insert(position, begun with { Begins = false, PauseMilliseconds = Pause() });
        }

        return [.. steps[..^1], steps[^1] with { PauseMilliseconds = 500 }];
    }

    private static T[] Shuffle<T>(Chance chance, IEnumerable<T> items) => [.. items.OrderBy(_ => chance.Below(int.MaxValue))];
}
