using Quorate.Cli.Api;
using Quorate.Cli.Waiting;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Cli.Drill;

/// <summary>The steps that move services through their eligible nodes, and that put them back.</summary>
internal sealed class ServiceDrill(ClusterApi api, ClusterView before)
{
    private const int TransitionsMax = 100;
    private const int AttemptsMax = 24;

    private static readonly TimeSpan RecoveryTimeMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan AttemptPause = TimeSpan.FromSeconds(5);

    private readonly HashSet<ServiceName> _moved = [];

    public async Task<DrillStep[]> PlanAsync(ServiceName? only, DrillReport report, CancellationToken cancellation)
    {
        List<DrillStep> plan = [];
        foreach (ServiceView service in before.Services.Where(each => only is null ? each.CloneName is null : each.Name == only))
        {
            if (service is not { Health: ServiceHealth.Ok, Owner: { } home })
            {
                report.Skip($"{service.Name}: {service.HealthReason}");
                continue;
            }

            ILookup<bool, NodeScoreView> others = ((await api.GetWhyAsync(service.Name, cancellation))?.Nodes ?? [])
                .Where(node => node.Node != home).ToLookup(node => node is { Objection: null, Score: not "illegal" });
            others[false].ToList().ForEach(node => report.Skip($"{service.Name} on {node.Node}: {node.Objection}"));
            plan.AddRange(others[true].Select(node => Move(service.Name, node.Node)));
            plan.AddRange(others.Contains(true) ? [Move(service.Name, home)] : []);
        }

        return plan.Count > 0 ? [.. plan] : throw new DrillException($"found no healthy {only?.Value ?? "service"} that can move");
    }

    /// <summary>Also covers followers and drained services, which move without a step. What has moved for another reason stays.</summary>
    public async Task<DrillStep[]> RestorationAsync()
    {
        MoveWait settling = new(api, new(before), _moved);
        await settling.RunAsync(DrillStep.TimeMax, default);
        (ServiceView Old, NodeName Home)[] away =
        [
            .. from service in settling.Cluster.Services
               join old in before.Services on service.Name equals old.Name
               where old is { State: ServiceState.Started, Owner: not null } && service.Owner != old.Owner
               where service is { Health: not ServiceHealth.Off, CloneRole: not "instance" }
               where service.CheckResult != CheckResult.Failed || settling.Watch.Open.Contains(service)
               orderby service.CheckResult != CheckResult.Failed
               select (old, old.Owner.GetValueOrDefault()),
        ];
        HashSet<ServiceName> kept = [];
        HashSet<ServiceName> drilled = [.. _moved, .. settling.Configuration is { } known ? ServiceUsers.With(known, [.. _moved]) : []];
        foreach ((ServiceView old, NodeName home) in away)
        {
            IReadOnlyList<OperationView>? commands = (await api.GetOperationsAsync([new("service", old.Name.Value)], default)).Operations;
            IReadOnlyList<TransitionView>? history =
                drilled.Contains(old.Name) ? null : await api.GetHistoryAsync(old.Name, TransitionsMax, null, default);
            if (commands?.Any(command => ForeignMoves.Includes(command, old, before.ConfirmedAt)) == true
                || history?.Any(step => ForeignMoves.IsFailure(step, home, before.ConfirmedAt)) == true)
            {
                kept.UnionWith(settling.Configuration is { } active ? ServiceUsers.With(active, [old.Name]).Except(_moved) : []);
                kept.Add(old.Name);
            }
        }

        return
        [
            .. from each in away
               where !kept.Contains(each.Old.Name)
               select new DrillStep($"restore {each.Old.Name} on {each.Home}", token => RestoreAsync(each.Old.Name, each.Home, token)),
        ];
    }

    /// <summary>Names the services that the drill leaves down, after their time to recover.</summary>
    public async Task ConcludeAsync()
    {
        MoveWait wait = new(api, new(before) { StopsAtFailure = false }, _moved);
        DrillException.ThrowIf(!await wait.RunAsync(RecoveryTimeMax, default), $"not working: {MoveWatch.Describe(wait.Watch.Open)}");
    }

    /// <summary>A service that is being recovered refuses to move.</summary>
    private async Task<string> RestoreAsync(ServiceName name, NodeName home, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await MoveAsync(name, home, cancellation);
            }
            catch (DrillException refusal) when (refusal.IsTransient && attempt < AttemptsMax)
            {
                await Task.Delay(AttemptPause * attempt / AttemptsMax, cancellation);
            }
        }
    }

    /// <summary>After a switchover, the next one is refused until the replicas have caught up, so such a refusal is repeated.</summary>
    private async Task<CommandReply> OrderAsync(ServiceName name, string verb, NodeName node, CancellationToken cancellation)
    {
        long epochs = Epochs(await api.GetStatusAsync(cancellation), name);
        for (int attempt = 1; ; attempt++)
        {
            CommandReply reply = await api.OrderAsync(name, verb, DrillStep.Request(node), DrillStep.TimeMax, cancellation);
            ClusterView after = await api.GetStatusAsync(cancellation);
            if (reply.Owner == node || attempt == AttemptsMax || Epochs(after, name) != epochs || Epochs(after) == Epochs(before))
            {
                return reply;
            }

            await Task.Delay(AttemptPause, cancellation);
        }

        // Grows with each operation on a primary or on the given service.
        static long Epochs(ClusterView view, ServiceName? service = null) =>
            view.Services.Where(one => one.Name.Type == CloneMember.RoleType || one.Name == service).Sum(one => one.Epoch);
    }

    private DrillStep Move(ServiceName name, NodeName node) => new($"move {name} to {node}", async cancellation =>
    {
        MoveWait wait = new(api, new(await api.GetStatusAsync(cancellation)), name);
        string result = await MoveAsync(name, node, cancellation);
        await DrillStep.RequireAsync(wait, cancellation);
        return wait.Cluster.Services.FirstOrDefault(service => service.Name == name) switch
        {
            { Owner: var owner } moved when owner != node => throw new DrillException($"it has left {node} again: {moved.Reason}"),
            { CheckResult: null } => $"{result}; not checked, because {node} reported no check result",
            _ => result,
        };
    });

    private async Task<string> MoveAsync(ServiceName name, NodeName node, CancellationToken cancellation)
    {
        ServiceView? service = (await api.GetWhyAsync(name, cancellation))?.Service;
        if (service is { State: ServiceState.Started } && service.Owner == node)
        {
            return "it runs there already";
        }

        DrillException.ThrowIf(service is null or { Health: ServiceHealth.Off }, "an operator has stopped or removed it");
        _moved.Add(name);
        long last = (await api.GetHistoryAsync(name, 1, null, cancellation))?.Max(step => (long?)step.Id) ?? 0;
        string verb = service?.Owner is null ? "enable" : name.Type == "vm" ? "migrate" : "relocate";
        CommandReply reply = await OrderAsync(name, verb, node, cancellation);
        DrillStep.Require(reply.Owner == node || reply.Result != ResultCode.Success ? reply : reply with { Code = (int)ResultCode.Fail });
        IReadOnlyList<TransitionView> history = await api.GetHistoryAsync(name, TransitionsMax, null, cancellation) ?? [];
        DateTimeOffset[] times = [.. history.Where(one => one.Id > last).Select(one => one.At)];
        TimeSpan pause = times.Length > 0 ? times.Max() - times.Min() : default;
        return $"{(verb == "migrate" ? "migrated in" : "paused for")} {pause.TotalSeconds:0.0} s";
    }
}
