using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>An operator who edits the configuration, and afterwards gives the commands that an edit can leave to do.</summary>
internal sealed class Editor(SimulatedCluster cluster)
{
    /// <summary>In milliseconds. After the short pause, the previous edit is still being applied.</summary>
    private static readonly int[] PausesMax = [500, 5_000, 5_000];

    private readonly World _world = cluster.World;

    private Outline Active => Outline.Of(cluster.Configuration);

    public void InjectUntil(long end) => _world.After(_world.Chance.Between(1, _world.Chance.OneOf(PausesMax)), null, () =>
    {
        if (_world.Now < end)
        {
            Inject();
            InjectUntil(end);
        }
    });

    public void Inject()
    {
        (Outline next, string description) = new RandomEdit(_world.Chance, Active).Draw();
        Apply(next, description);
    }

    public void Rename(ServiceName service, ServiceName name) => Apply(Active.Rename(service, name), $"rename {service} to {name}");

    public void Move(string resource, ServiceName target) => Apply(Active.Move(resource, target), $"move {resource} to {target}");

    /// <summary>Stops a removed service that is frozen or has failed, and restarts a service that runs without an addition.</summary>
    public void Finish(Operator @operator)
    {
        foreach (ServiceName service in cluster.KnownServices)
        {
            bool isRemoved = cluster.Configuration.FindService(service) is null;
            string? command = cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service))?.Record switch
            {
                { IsFrozen: true } when isRemoved => ServiceCommands.Unfreeze,
                { State: ServiceState.Failed } or { Hold: not null, Journey: null } when isRemoved => ServiceCommands.Disable,
                { IsPartial: true, IsSteady: true } when !isRemoved => ServiceCommands.Restart,
                _ => null,
            };
            if (command is not null && !cluster.Judge.Commands().Any(row => row.Service == service && row.Answers == 0))
            {
                @operator.Send(service, command, node: null);
            }
        }
    }

    /// <summary>Like a command, an edit is lost if its scheduler or the database fails.</summary>
    private void Apply(Outline outline, string description)
    {
        List<SchedulerReplica> ready = [.. cluster.Schedulers.Where(replica => !replica.Life.IsDead && !replica.Life.IsPaused)];
        if (ready.Count == 0)
        {
            return;
        }

        SchedulerReplica replica = _world.Chance.OneOf(ready);
        ClusterConfiguration basis = cluster.Configuration;
        ClusterConfiguration next = outline.ToVersion(basis, cluster.Configurations.Values.Max(known => known.Version) + 1);
        cluster.Register(next);
        _world.Tell($"operator: version {next.Version} is to {description}: {outline}");
        _world.Begin(replica.Life, async () =>
        {
            try
            {
                await replica.ApplyAsync(basis, next);
            }
            catch (StoreGoneException)
            {
                _world.Tell($"operator: version {next.Version} has no result");
            }
        });
    }
}
