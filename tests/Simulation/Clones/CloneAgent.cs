using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Tools;
using Quorate.Model.Clones;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Clones;

/// <summary>The agent of the clones on one machine. It sets promotion scores through the shipped <c>crm_master</c>.</summary>
/// <remarks>An instance is promoted while <see cref="Machine.Running"/> has the role. Its score never falls while it runs.</remarks>
internal sealed class CloneAgent(NodeMachine machine)
{
    private const int Success = (int)OcfExitCode.Success;
    private const int Error = (int)OcfExitCode.GenericError;
    private const int LingerMax = 4_000;

    private readonly World _world = machine.Cluster.World;
    private World.Event? _latePromotion;
    private bool _hidesRole;

    public AgentFault Promotions { get; set; }

    public AgentFault Demotions { get; set; }

    /// <summary>While true, an instance that starts gets no score, or a negative one.</summary>
    public bool Lags { get; set; }

    /// <summary>With a high one, no replica that has a score ranks as far behind.</summary>
    public int ScoreMin { get; set; }

    /// <summary>What the agent last passed to <c>crm_master</c>.</summary>
    public int? Score { get; private set; }

    /// <summary>The services that cannot run without this one on its node, and then the service itself.</summary>
    public static ServiceName[] EndingWith(ServiceName service) =>
        service.Type == CloneMember.CloneType ? [CloneMember.RoleOf(service.Name.Split('@')[0]), service] : [service];

    public void Heal() => (Promotions, Demotions, Lags) = (AgentFault.Work, AgentFault.Work, false);

    /// <summary>Returns the exit code; null if the agent hangs.</summary>
    public int? Act(AgentInvocation run, Incarnation incarnation)
    {
        CloneContext clone = run.InClone!; // The caller has checked it.
        Call call = new(run, clone, CloneMember.InstanceOf(clone.Name, machine.Name), CloneMember.RoleOf(clone.Name), incarnation);
        if (_world.Breaks(Mutation.PrimaryOutlivesLease) && machine.Guard is { IsServing: false })
        {
            return run.Action == "monitor" ? (int)OcfExitCode.NotRunning : Success;
        }

        return run.Action switch
        {
            "start" => Start(call),
            "stop" => Stop(call),
            "monitor" => Monitor(call),
            "promote" => Promote(call),
            "demote" => Demote(call),
            _ => Success,
        };
    }

    private int Start(Call call)
    {
        if (call.InClone.IsPromotable && !machine.Running.ContainsKey(call.Instance))
        {
            _latePromotion?.Cancel();
            SetScore(call, Lags ? _world.Chance.OneOf<int?>([null, -1]) : NewScore());
        }

        machine.Run(call.Instance, call.Incarnation, call.Run.Resource);
        return machine.StartFails() ? Error : Success;
    }

    private int? Stop(Call call)
    {
        if (machine.Hangs(call.Instance))
        {
            return _world.Chance.OneOf<int?>([Error, Success, null]);
        }

        End(call.Role, "stopped");
        End(call.Instance, "stopped");
        SetScore(call, null);
        return Success;
    }

    private int Monitor(Call call)
    {
        if (!machine.Running.ContainsKey(call.Instance))
        {
            return (int)OcfExitCode.NotRunning;
        }

        if (!Lags && Score is null or < 0)
        {
            SetScore(call, NewScore());
        }

        return machine.Running.ContainsKey(call.Role) && !_hidesRole ? (int)OcfExitCode.RunningPromoted : Success;
    }

    private int? Promote(Call call)
    {
        if (!machine.Running.ContainsKey(call.Instance))
        {
            return Error;
        }

        machine.Cluster.CloneJudge.IsAskedToPromote(machine);
        if (Promotions == AgentFault.Work)
        {
            TakeEffect();
        }
        else if (Promotions == AgentFault.Linger)
        {
            _latePromotion?.Cancel();
            _latePromotion = _world.After(_world.Chance.Between(1, LingerMax), machine.Life, TakeEffect);
        }

        return ExitOf(Promotions, "promotion");

        void TakeEffect()
        {
            if (machine.Running.ContainsKey(call.Instance))
            {
                _hidesRole = false;
                machine.Run(call.Role, call.Incarnation, call.Run.Resource);
            }
        }
    }

    private int? Demote(Call call)
    {
        AgentFault fault = machine.Hangs(call.Role) ? AgentFault.Fail : Demotions;
        if (fault is AgentFault.Work or AgentFault.Linger)
        {
            End(call.Role, "demoted");
        }
        else if (_world.Breaks(Mutation.DemotionUnproven))
        {
            _hidesRole = true;
            return Success;
        }

        return ExitOf(fault, "demotion");
    }

    private int? ExitOf(AgentFault fault, string action)
    {
        if (fault != AgentFault.Work)
        {
            _world.Note($"{machine.Name}: the {action} {fault.ToString().ToLowerInvariant()}s");
        }

        return fault switch { AgentFault.Work or AgentFault.Lie => Success, AgentFault.Hang => null, _ => Error };
    }

    private void End(ServiceName service, string how)
    {
        machine.Cluster.CloneJudge.IsAskedToEnd(machine, service);
        machine.End(service, how);
    }

    /// <summary>Without randomness, n1 has the highest score and n3 the lowest.</summary>
    private int NewScore() => ScoreMin + _world.Chance.Between(0, 6) + Host.N3 - machine.Host;

    private void SetScore(Call call, int? score)
    {
        if (!call.InClone.IsPromotable)
        {
            return;
        }

        Score = score;
        _world.Tell($"{machine.Name}: promotion score {(score is null ? "deleted" : $"{score}")}");
        ToolCall tool = new(
            "crm_master", score is null ? ["-l", "reboot", "-D"] : ["-l", "reboot", "-v", $"{score}"],
            call.Run.Environment.GetValueOrDefault, machine.Clock);
        machine.Attributes = AgentTools.Run(tool, LocalAttributes.Parse(machine.Attributes) ?? LocalAttributes.Empty(machine.Name))
            .Next.Format();
    }

    private sealed record Call(AgentInvocation Run, CloneContext InClone, ServiceName Instance, ServiceName Role, Incarnation Incarnation);
}
