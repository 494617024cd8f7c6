using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Repeats <see cref="StrayCheck"/> in the background, one service at a time, and reports the results. It stops nothing.</summary>
/// <param name="parts">The settings, the clock and the guard.</param>
/// <param name="reports">Knows the resources that an operation or a search has seen stopped.</param>
/// <param name="isManaged">As for <see cref="StrayCheck"/>.</param>
/// <param name="load">Returns the active configuration; null while it is unknown.</param>
/// <param name="send">Sends a result to the schedulers.</param>
internal sealed class StrayWatch(
    SessionParts parts, AgentReports reports, Func<ServiceDefinition, string, bool> isManaged,
    Func<CancellationToken, Task<ClusterConfiguration?>> load, Action<StraySurvey> send)
{
    /// <summary>A probe is followed by a pause of this many times its duration, so probes run for about 1% of the time.</summary>
    private const int PauseFactor = 100;

    private readonly HashSet<string> _seenStopped = [];
    private readonly HashSet<ServiceName> _found = [];

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(TimeSpan interval, CancellationToken cancellation)
    {
        long next = parts.Clock.Now + (long)interval.TotalMilliseconds;

        // A diagnostic query must never end the executor.
        PeriodicLoop loop = new("The search for strays", parts.Clock, parts.Logger)
        {
            PausesFirst = true, IsOutage = static _ => true, LogFailure = Log.InspectionFailed,
        };
        return loop.RunAsync(RunRoundAsync, stop => parts.Clock.DelayAsync(parts.Clock.Until(next), stop), cancellation);

        async Task RunRoundAsync(CancellationToken stop)
        {
            next = parts.Clock.Now + (long)interval.TotalMilliseconds;
            if (!parts.Adoption.IsOpen && await load(stop) is { } configuration)
            {
                await SurveyAsync(configuration, interval, stop);
            }
        }
    }

    private async Task SurveyAsync(ClusterConfiguration configuration, TimeSpan pauseMax, CancellationToken cancellation)
    {
        List<ServiceName> absent = [];
        foreach (ServiceName name in configuration.Services.Where(service => service.InClone is null).Select(service => service.Name))
        {
            // A round can take minutes, during which the configuration may change.
            if ((await load(cancellation))?.FindService(name) is not { } service)
            {
                continue;
            }

            long began = parts.Clock.Now;
            FoundResource[]? running = await FindAsync(service, cancellation);

            // The cluster may have started and stopped the service here during one probe, so a second probe must agree.
            running = running is [_, ..] && !_found.Contains(name) ? await FindAsync(service, cancellation) : running;
            if (running is [_, ..])
            {
                _found.Add(name);
                send(new() { Found = [new() { Service = name, Resources = running }], Absent = [] });
            }
            else if (running is [])
            {
                absent.Add(name);
                if (_found.Remove(name))
                {
                    send(new() { Found = [], Absent = [name] });
                }
            }

            TimeSpan pause = TimeSpan.FromMilliseconds((parts.Clock.Now - began) * PauseFactor);
            await parts.Clock.DelayAsync(pause < pauseMax ? pause : pauseMax, cancellation);
        }

        send(new() { Found = [], Absent = absent });
    }

    /// <summary>Null if the probe is inconclusive. A script that has never reported a stop may be a hook, which always "runs".</summary>
    private async Task<FoundResource[]?> FindAsync(ServiceDefinition service, CancellationToken cancellation)
    {
        CopyProbe probe = await new StrayCheck(parts.Settings.Node, isManaged, MonitorAsync).ProbeAsync(service, cancellation);
        FoundResource[] running =
        [
            .. probe.Running.Where(found =>
                !found.MayBeHook || _seenStopped.Contains(found.Resource) || reports.Of(service.Name).IsStopped(found.Resource)),
        ];
        return running.Length > 0 || probe is { Running.IsEmpty: true, Problem: null } ? running : null;
    }

    private async Task<AgentResult> MonitorAsync(AgentInvocation monitor, CancellationToken cancellation)
    {
        AgentResult result = await parts.Guard.RunAsync(InstallationRules.Group, monitor, cancellation);
        if (result.End == AgentEnd.Exited && AgentMeaning.Judge(monitor.Class, result) == ResourceRunState.NotRunning)
        {
            _seenStopped.Add(monitor.Resource);
        }

        return result;
    }
}
