using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>Advances a running roll by one observation. Any scheduler can continue it from what is stored.</summary>
internal sealed class RollSteps(Roll roll, RollNodeView current, NodeView node, RollSituation seen)
{
    private const int FaultsNamedMax = 5;

    /// <summary>An obstacle may end by itself, as when a replica catches up. After this time it needs an operator.</summary>
    private static readonly TimeSpan DecisionTimeMax = TimeSpan.FromMinutes(5);

    private NodeName Name => node.Name;

    private bool HasRebooted => roll.Turn.Boot is { } boot && node.Boot is not null && node.Boot != boot;

    private string[] Obstacles => roll.IsForced ? [] : [.. seen.Readiness.Obstacles, .. seen.Readiness.Cautions];

    /// <summary>A forced roll does not wait for a service that has stopped and has no other node.</summary>
    private ServiceView[] Open =>
    [
        .. DrainProgress.Open(Name, seen.Status)
            .Where(service => !roll.IsForced || service.Owner is not null || service.Flags.Contains("held")),
    ];

    public static RollDecision Next(Roll roll, RollSituation seen) =>
        roll.Current() is not { } current ? new(roll with { Reason = "all nodes are done", EndedAt = seen.Now }, RollOutcome.Complete)
        : seen.Status.Nodes.FirstOrDefault(node => node.Name == current.Name) is not { } node
            ? new(roll with { Reason = $"{current.Name} is no longer in the configuration; cancel the roll" }, RollOutcome.Pause)
        : new RollSteps(roll, current, node, seen).Decide();

    /// <summary>The operator accepts the present faults. A machine that has not gone down yet needs a new decision.</summary>
    public static Roll Resume(Roll roll, ClusterView status, DateTimeOffset now) => (roll with
    {
        KnownFaults = [.. RollFaults.Of(status, roll.Current()?.Name)],
        Broken = [.. BrokenServices.Remaining(roll, status)],
        StepSince = now,
        Reason = "resumed",
        Turn = roll.Turn with { SteadySince = null },
    }).WithCurrent(node =>
        node.Step is RollStep.Draining or RollStep.Running or RollStep.Rebooting ? node with { Step = RollStep.Deciding } : node);

    private RollDecision Decide()
    {
        if (seen.Status.Freshness != Freshness.Fresh)
        {
            return Wait("no quorum replica confirms the state of the cluster");
        }

        if (current.Step == RollStep.Returning && seen.HasOpenRequests)
        {
            return Wait("services are returning");
        }

        if (BrokenServices.NewIn(roll, Name, seen.Results) is [var first, ..] failed)
        {
            return new(
                roll with
                {
                    Broken = roll.Broken.AddRange(failed.Select(result => result.Service).OfType<ServiceName>()), OpenRequests = [],
                    Reason = BrokenServices.Describe(first, Name),
                },
                RollOutcome.Pause);
        }

        // While nothing has been done to the node, it can take back a service. So a failed start is awaited to the last node.
        ServiceView[] leaving = current.Step == RollStep.Draining && roll.Turn is { WasDrained: false, HasBegun: false } && !roll.IsForced
            ? [.. Open.Where(service => service.State is not (ServiceState.Failed or ServiceState.Started))] : [];
        if (leaving.FirstOrDefault(service => service.HasFailedEverywhere) is { } stranded)
        {
            RollDecision undone = Request(Enter(RollStep.Deciding, roll with { Turn = new() }), OrderName.Undrain);
            string reason = $"{stranded.Name} can start on no other node, so {Name} was undrained: {stranded.Reason}";
            return undone with { Outcome = RollOutcome.Pause, Next = undone.Next with { Reason = reason } };
        }

        bool mayBeAway = current.Step is RollStep.Running or RollStep.Rebooting or RollStep.Rejoining
            || (current.Step == RollStep.Deciding && roll.Turn.WasDrained is not null);
        ClusterView settled = seen.Status with { Services = [.. seen.Status.Services.Except(leaving)] };
        IEnumerable<string> present = RollFaults.Of(settled, mayBeAway ? Name : default(NodeName?));
        string[] faults = [.. RollFaults.OfModes(seen.Status), .. present.Except(roll.KnownFaults)];
        return faults.Length > 0 ? Pause(string.Join("; ", faults.Take(FaultsNamedMax))) : current.Step switch
        {
            RollStep.Waiting => Enter(RollStep.Deciding, roll),
            RollStep.Deciding or RollStep.Rebooting when HasRebooted => Enter(RollStep.Rejoining, roll),
            RollStep.Deciding => BeforeDrain(),
            RollStep.Draining => Drain(),
            RollStep.Running => Run(),
            RollStep.Rebooting => Reboot(),
            RollStep.Rejoining => Rejoin(),
            _ => Return(),
        };
    }

    private RollDecision BeforeDrain() => (Obstacles, seen.Inspection) switch
    {
        _ when !Absence.IsPresent(node) => Wait($"{Name} is not online"),
        _ when !roll.IsForced && BrokenServices.Obstacles(roll, Name, seen.Status).FirstOrDefault() is { } broken => Pause(broken),
        ([_, ..] obstacles, _) => Wait(string.Join(' ', obstacles), DecisionTimeMax),
        (_, null) => Wait($"{Name} does not respond", DecisionTimeMax),
        (_, { RollCommand: null }) =>
            Wait($"{Name} cannot take part in a roll until it runs release 0.6.0 or later", TimeSpan.FromSeconds(10)),
        (_, { RollCommand.State: "unsupported" }) => Pause(
            $"systemd does not run the node {Name}, as in a container. Cancel the roll, and work on the hosts with quorate drain"),
        _ when roll.Reboots && node.Boot is null => Pause($"{Name} does not report its boot, so its reboot could not be seen"),
        _ => Request(
            Enter(RollStep.Draining, roll with { Turn = roll.Turn with { WasDrained = roll.Turn.WasDrained ?? node.IsDrained } }),
            OrderName.Drain),
    };

    private RollDecision Drain()
    {
        ServiceView[] open = Open;
        RollTurn begun = roll.Turn with { HasBegun = true, CommandBoot = roll.Turn.CommandBoot ?? node.Boot };
        return !node.IsDrained || seen.HasOpenRequests ? Wait($"the drain of {Name} is not confirmed")
            : open.Length == 0 ? Enter(RollStep.Running, roll with { Turn = begun })
            : open.FirstOrDefault(IsStuck) is { } stuck && seen.Now - roll.StepSince > MachineReturn.SteadyTime
                ? Pause($"a service cannot leave {Name}: {MoveWatch.Describe([stuck])}")
            : Wait($"{open.Length} left: {MoveWatch.Describe(open.Take(FaultsNamedMax))}");

        static bool IsStuck(ServiceView service) =>
            service.Flags.Any(flag => flag is "frozen" or "migration-failed" or "no-successor" or "held" or "parked");
    }

    private RollDecision Run() => seen.Inspection?.RollCommand switch
    {
        null => Wait($"{Name} does not respond"),
        { State: "running" } => Wait($"the command is running on {Name}, as the unit quorate-roll"),
        { State: "new" } when roll.Command is { } command =>
            Order(new RunRollCommand { Roll = roll.Id, Command = command }, $"the command is starting on {Name}"),
        { State: "new" } => AfterCommand(roll),
        { IsShutdownScheduled: true } when !roll.Reboots => Wait($"{Name} has a scheduled shutdown, which must happen while it is drained"),
        var ended => Conclude(ended, roll.WithCurrent(entry => entry with { ExitCode = ended.ExitCode, Output = ended.Output })),
    };

    /// <summary>A machine that a successful command has rebooted is not rebooted again.</summary>
    private RollDecision Conclude(RollCommandStatus ended, Roll noted) => ended.ExitCode == 0 || roll.Turn.HasReportedFailure
        ? ended.ExitCode == 0 && node.Boot != roll.Turn.CommandBoot ? Enter(RollStep.Rejoining, noted) : AfterCommand(noted)
        : new(
            noted with
            {
                Turn = roll.Turn with { HasReportedFailure = true },
                Reason = (ended.ExitCode is { } code ? $"the command failed on {Name} with exit status {code}"
                    : $"the outcome of the command on {Name} is unknown") + ". It is not repeated, so complete the work there yourself",
            },
            RollOutcome.Pause);

    private RollDecision AfterCommand(Roll next) => roll.Reboots
        ? Enter(RollStep.Rebooting, next with { Turn = next.Turn with { Boot = node.Boot } })
        : Enter(RollStep.Rejoining, next);

    private RollDecision Reboot() => Absence.IsPresent(node) && roll.Turn.Boot is { } boot
        ? Order(new RebootMachine { Boot = boot }, $"{Name} has not begun to reboot")
        : Wait($"{Name} has not returned from its reboot");

    private RollDecision Rejoin()
    {
        if (seen.Readiness.Missing is [_, ..] missing)
        {
            return Wait(string.Join("; ", missing), next: roll with { Turn = roll.Turn with { SteadySince = null } });
        }

        DateTimeOffset since = roll.Turn.SteadySince ?? seen.Now;
        return seen.Now - since < MachineReturn.SteadyTime
            ? new(roll with { Turn = roll.Turn with { SteadySince = since }, Reason = $"{Name} is back" })
            : roll.Turn.WasDrained == true ? Finish() : Request(Enter(RollStep.Returning, roll), OrderName.Undrain);
    }

    private RollDecision Return()
    {
        if (node.IsDrained)
        {
            return Wait($"{Name} is still drained; run: quorate undrain {ShellWord.Of(node.Name)}");
        }

        if (DrainProgress.Unsettled(Name, seen.Status, seen.Readiness.Moved) is [_, ..] unsettled)
        {
            return Wait(MoveWatch.Describe(unsettled.Take(FaultsNamedMax)));
        }

        ServiceName[] next = DrainProgress.NextToReturn(Name, seen.Status, seen.Readiness.Moved, roll.Returned);
        return next.Length == 0 ? Finish()
            : Request(new(roll with { Returned = roll.Returned.AddRange(next), StepSince = seen.Now }), "relocate", next);
    }

    private RollDecision Finish()
    {
        string[] away = roll.Turn.WasDrained == true ? [] :
        [
            .. seen.Status.Services.IntersectBy(seen.Readiness.Moved, service => service.Name)
                .Where(service => service.Owner is not null && service.Owner != Name).Select(service => service.Name.Value),
        ];
        return Enter(RollStep.Done, roll with
        {
            Turn = new(),
            OpenRequests = [],
            Notes = away.Length == 0 ? roll.Notes
                : roll.Notes.Add($"{away.Length} service(s) did not return to {Name}: {string.Join(", ", away.Take(FaultsNamedMax))}."),
        });
    }

    /// <summary>Much can happen between the first decision and the act, so it is made again.</summary>
    private RollDecision Order(object message, string waiting) =>
        !node.IsDrained ? Pause($"{Name} was undrained during its turn")
        : Obstacles is [_, ..] obstacles ? Wait(string.Join(' ', obstacles), DecisionTimeMax)
        : Open.Length > 0 ? Wait($"the services of {Name} do not all work on other nodes")
        : Wait(waiting) is { Outcome: RollOutcome.Continue } decision ? decision with { Order = message }
        : Wait(waiting);

    private RollDecision Request(RollDecision decision, string command, params ServiceName[] services)
    {
        RollRequest[] requests =
        [
            .. services.Select(service => (ServiceName?)service).DefaultIfEmpty()
                .Select((service, index) => new RollRequest($"roll-{roll.Id}-{roll.Requests + index + 1}", command, Name, service)),
        ];
        return decision with
        {
            Requests = [.. requests],
            Next = decision.Next with { Requests = roll.Requests + requests.Length, OpenRequests = [.. requests.Select(one => one.Id)] },
        };
    }

    private RollDecision Enter(string step, Roll next) =>
        new(next.WithCurrent(entry => entry with { Step = step }) with { StepSince = seen.Now, Reason = "" });

    private RollDecision Pause(string reason) => new(roll with { Reason = reason }, RollOutcome.Pause);

    private RollDecision Wait(string reason, TimeSpan? timeMax = null, Roll? next = null)
    {
        double limit = Math.Min(roll.TimeLimitSeconds, timeMax?.TotalSeconds ?? double.MaxValue);
        return (seen.Now - roll.StepSince).TotalSeconds > limit
            ? Pause($"after {limit:0} s: {reason}")
            : new((next ?? roll) with { Reason = reason });
    }
}
