using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Cli.Waiting;

/// <summary>Polls the cluster for a <see cref="MoveWatch"/>, and shows what it waits for.</summary>
internal sealed class MoveWait(ClusterApi api, MoveWatch watch, params IEnumerable<ServiceName> moved)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private HashSet<string>? _earlierCommands;

    public MoveWatch Watch { get; private set; } = watch;

    public ClusterView Cluster { get; private set; } = watch.Before;

    /// <summary>The active one; null until it has been read.</summary>
    public ClusterConfiguration? Configuration { get; private set; }

    /// <summary>Ends the wait early.</summary>
    public Func<ClusterView, bool> IsStuck { get; init; } = static _ => false;

    /// <summary>True if all services work.</summary>
    public Task<bool> RunAsync(TimeSpan timeout, CancellationToken cancellation) => ProgressLine.WhileAsync(
        PollAsync(timeout, cancellation), _ => Task.FromResult($"{Watch.Open.Length} left: {MoveWatch.Describe(Watch.Open)}"));

    private async Task<bool> PollAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(Interval, cancellation))
        {
            await ReadContextAsync(cancellation);
            Cluster = await api.GetClusterAsync(timeout - Stopwatch.GetElapsedTime(began), cancellation);
            Watch = Watch.After(Cluster, Stopwatch.GetElapsedTime(began));
            if (Watch.IsDone || IsStuck(Cluster) || Stopwatch.GetElapsedTime(began) > timeout)
            {
                return Watch.Open.IsEmpty;
            }
        }
    }

    private async Task ReadContextAsync(CancellationToken cancellation)
    {
        try
        {
            if (_earlierCommands is null && await ReadTextAsync(cancellation) is { } text
                && ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration is { } configuration)
            {
                (Configuration, Watch) = (configuration, Watch.About(configuration, moved));
            }

            IReadOnlyList<OperationView> commands = (await api.GetOperationsAsync([], cancellation)).Operations ?? [];
            _earlierCommands ??= [.. commands.Select(command => command.RequestId)];
            IEnumerable<OperationView> later = commands.Where(command => !_earlierCommands.Contains(command.RequestId)
                && command is { Result: ResultCode.Success }
                    and { Command: "relocate" or "migrate" or "restart" or "disable" or "stop" or "stop-hold" });
            Watch = Watch with { Superseded = Watch.Superseded.Union(later.Select(command => command.Service).OfType<ServiceName>()) };
        }
        catch (NoAnswerException failure) when (failure is not AccessRefusedException)
        {
            // The next poll asks again.
        }
    }

    /// <summary>Null for a responder, who may not read it. Any service's failure then counts as an effect of the command.</summary>
    private async Task<string?> ReadTextAsync(CancellationToken cancellation)
    {
        try
        {
            return (await api.GetConfigurationAsync(null, cancellation))?.Text;
        }
        catch (AccessRefusedException)
        {
            return null;
        }
    }
}
