using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Fencing;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Executor.Service.Fencing;

/// <summary>
/// Runs the node's <c>unfence</c> devices once per incarnation and holds back starts until they have succeeded (rule S6).
/// Agents run only under a valid lease, which shows that the previous incarnation has ended and that this one is not fenced.
/// </summary>
internal sealed class Unfencing(SessionParts parts, NodeName node, Incarnation incarnation, LeaseKeeper lease)
{
    private const string Check = "unfence";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartWaitMax = TimeSpan.FromSeconds(30);

    private readonly UnfenceRecord _record = new(parts.Settings.StateDirectory, incarnation, parts.Logger);
    private readonly UnfenceAgents _agents =
        new(node, new FenceAgentRunner(parts.Settings.FenceAgentDirectories), parts.Settings.FenceTimeout);

    private readonly ChangeSignal _offered = new();
    private readonly Lock _gate = new();
    private volatile ClusterConfiguration? _wanted;
    private volatile string? _failure;

    /// <summary>Waits until the node is unfenced according to the given configuration or a newer one.</summary>
    /// <returns>The reason to refuse the start; null if it may proceed.</returns>
    public async Task<string?> WaitAsync(ClusterConfiguration configuration, CancellationToken cancellation)
    {
        Offer(configuration);
        _offered.Raise();
        for (TimeSpan waited = TimeSpan.Zero; Pending() is not null; waited += PollInterval)
        {
            if (waited >= StartWaitMax && _failure is null)
            {
                Report("unfencing is still in progress");
            }

            if (_failure is { } failure)
            {
                return failure;
            }

            await parts.Clock.DelayAsync(PollInterval, cancellation);
        }

        return null;
    }

    /// <summary>Unfences, retries failures and follows configuration changes until the incarnation ends.</summary>
    public Task RunAsync(CancellationToken cancellation)
    {
        parts.Health.Clear(Check);
        return new PeriodicLoop(parts.Clock).RunAsync(RunRoundAsync, stop => parts.Clock.DelayAsync(PollInterval, stop), cancellation);
    }

    private async Task RunRoundAsync(CancellationToken cancellation)
    {
        Task[] changes = [lease.AnswerChanged.Next, _offered.Next];
        await FollowQuorumAsync(cancellation);
        if (Pending() is not { } pending)
        {
            Report(null);
            if (lease.NewestAnswer is not { HasUnfencing: true } answer || answer.ConfigurationDigest == _wanted?.Digest)
            {
                await Task.WhenAny(changes).WaitAsync(cancellation);
            }
        }
        else if (IsPermitted() && await UnfenceAsync(pending, cancellation) is { } failure)
        {
            Report($"unfencing failed: {failure}");
            await parts.Clock.DelayAsync(RetryInterval, cancellation);
        }
    }

    /// <summary>An <c>off</c> still in progress, even one for the previous incarnation, could undo the unfencing.</summary>
    private bool IsPermitted() => lease.Current.IsValidAt(parts.Clock.Now)
        && !lease.Current.IsInFailsafeAt(parts.Clock.Now) // replicas without the database do not know of a fencing
        && lease.NewestAnswer is { Verdict: HeartbeatVerdict.Granted, IsBeingFenced: false };

    private ClusterNode? Pending() =>
        _wanted?.FindNode(node) is { } own && (own.UnfenceProblem is not null || !own.UnfenceDevices.All(_record.Contains)) ? own : null;

    private void Offer(ClusterConfiguration? configuration)
    {
        lock (_gate)
        {
            _wanted = _wanted is null || configuration?.Version > _wanted.Version ? configuration : _wanted;
        }
    }

    /// <summary>A node without services must unfence too: fence_scsi uses the local key to fence other nodes.</summary>
    private async Task FollowQuorumAsync(CancellationToken cancellation)
    {
        if (lease.NewestAnswer is { Verdict: HeartbeatVerdict.Granted, ConfigurationDigest: { Length: 64 } digest } answer
            && (answer.HasUnfencing || Pending() is not null) && digest != _wanted?.Digest && digest.All(char.IsAsciiHexDigitLower))
        {
            Offer((await parts.FetchConfigurationAsync(digest, node, incarnation, cancellation))?.Configuration);
        }
    }

    private async Task<string?> UnfenceAsync(ClusterNode own, CancellationToken cancellation)
    {
        foreach (FenceDevice device in own.UnfenceDevices.Where(device => !_record.Contains(device)))
        {
            if (await _agents.SwitchOnAsync(device, IsPermitted, cancellation) is { } failure)
            {
                return failure;
            }

            _record.Add(device, own.UnfenceDevices);
            parts.Logger.Unfenced(node.Value, device.Name);
        }

        return own.UnfenceProblem;
    }

    private void Report(string? failure)
    {
        lock (_gate)
        {
            // Agents print timestamps, and every new reason is a new membership generation.
            if (FenceText.IsSameFailure(_failure, failure))
            {
                return;
            }

            _failure = failure;
            if (failure is null)
            {
                parts.Health.Clear(Check);
                return;
            }

            parts.Logger.NotUnfenced(node.Value, failure);
            parts.Health.Report(new NodeProblem { Check = Check, Reason = failure, BlocksStarts = true, MovesServices = false });
        }
    }
}
