using Quorate.Contracts;
using Quorate.Executor.Service.Health;
using Quorate.Executor.Service.Operations;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <remarks>
/// How a node begins. Nobody ordered what runs on it then: a unit that is enabled, a guest or a mount that the machine starts by itself. On another node the same
/// service may have its owner, so it is stopped (rule S9). Source: rgmanager.md 4.2, stop-before-start.
/// </remarks>
internal sealed partial class ExecutorSession
{
    /// <summary>How long the first heartbeat waits for that. A node that comes back must be heard of before somebody cuts its power; the rest goes on beside.</summary>
    private static readonly TimeSpan LookTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>A unit that is just starting is asked again after a pause, so often.</summary>
    private const int LooksMax = 60;

    private static readonly TimeSpan LookPause = TimeSpan.FromSeconds(1);

    /// <summary>True where an operator works on the cluster, and may have started something himself: then the look comes after that.</summary>
    private bool _owesLook;

    private async Task BeginAsync(CancellationToken cancellation)
    {
        string[] directories = [_parts.Settings.StateDirectory, _greeting.StateDirectory ?? _parts.Settings.StateDirectory];
        _running.Add(new StateDiskCheck(_parts.Health, [.. directories.Distinct()]).RunAsync(cancellation).SettleAsync());
        _running.Add(new HeuristicsCheck(_parts, _greeting, _lease).RunAsync(cancellation).SettleAsync());
        if (_greeting is { IsFirst: true, Entries: 0, LeaseDeadlineMilliseconds: 0 })
        {
            Volatile.Write(ref _owesLook, _greeting.OnLeaseLoss == OnLeaseLoss.Maintenance);
            if (!_owesLook)
            {
                Task looking = Task.Run(LookAsync, CancellationToken.None);
                _running.Add(looking);
                await Task.WhenAny(looking, Task.Delay(LookTimeMax, cancellation));
            }
        }

        await _heartbeats.RunAsync(cancellation);
    }

    /// <summary>Ends when no service of the cluster runs here that nobody ordered, or with the incarnation's work.</summary>
    private async Task LookAsync()
    {
        if (_parts.Configurations.FindLast(_parts.Settings.ConfigurationFile) is { } configuration && configuration.FindNode(_greeting.Node) is not null)
        {
            await Task.WhenAll(configuration.Services.Select(LookAsync)).SettleAsync();
        }
    }

    private async Task LookAsync(ServiceDefinition service)
    {
        ServiceActor actor;
        lock (_gate)
        {
            if (_isEnding)
            {
                return;
            }

            actor = ActorOf(service.Name, journal: null);
        }

        for (int look = 1; look <= LooksMax && !await actor.StopStrayAsync(service.Tree).WaitAsync(_work.Token); look++)
        {
            await Task.Delay(LookPause, _work.Token);
        }
    }

    private bool IsMountedForOthers(ServiceName service, string mountPoint) => _actors.Any(other => other.Key != service && other.Value.Uses(mountPoint));

    /// <summary>What an operator did meanwhile is not known: after maintenance everything that may run here is probed (rule S9).</summary>
    private void TakeOnLeaseLoss(OnLeaseLoss before, OnLeaseLoss now)
    {
        _logger.OnLeaseLossChanged(_greeting.Node.Value, now);
        if (before == OnLeaseLoss.Maintenance && Interlocked.Exchange(ref _owesLook, false))
        {
            _running.Add(Task.Run(LookAsync));
        }

        foreach (ServiceActor actor in before == OnLeaseLoss.Maintenance ? _actors.Values : [])
        {
            // One whose queue is full is being worked on, and its next check is due soon after.
            _ = actor.TryProbeAgain();
        }
    }
}
