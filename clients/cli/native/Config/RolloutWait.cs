using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Editing;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Config;

/// <summary>Polls until an applied configuration has taken effect, until a service has failed, or until the time is up.</summary>
internal sealed class RolloutWait(ClusterApi api, CommandReply applied)
{
    /// <summary>Consecutive polls that must show a failure. An earlier failure may be about to be retried.</summary>
    private const int FailedPollsMin = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private RolloutView _last = new() { Version = applied.Version ?? 0, IsComplete = false, Services = [] };

    /// <summary>Returns the last state that a scheduler reported.</summary>
    public async Task<RolloutView> RunAsync(int seconds, CancellationToken cancellation)
    {
        using CancellationTokenSource bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        bound.CancelAfter(TimeSpan.FromSeconds(seconds));
        try
        {
            return await ProgressLine.WhileAsync(PollAsync(bound.Token), _ => Task.FromResult(
                _last.Services is [var first, ..] ? $"{_last.Services.Count} left; {first.Name}: {first.Reason}" : "waiting"));
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return _last;
        }
    }

    private async Task<RolloutView> PollAsync(CancellationToken cancellation)
    {
        for (int failedPolls = 0; ; await Task.Delay(Interval, cancellation))
        {
            if (await ReadAsync(cancellation) is { } view && view.Version >= _last.Version)
            {
                _last = view;
                failedPolls = view.Services.Any(service => service.HasFailed) ? failedPolls + 1 : 0;
                if (view.IsComplete || failedPolls == FailedPollsMin)
                {
                    return view;
                }
            }
        }
    }

    private async Task<RolloutView?> ReadAsync(CancellationToken cancellation)
    {
        try
        {
            string query = applied is { Changed: true, OldVersion: { } old } ? $"?since={old}" : "";
            return await api.FindAsync($"api/config/rollout{query}", EditingJson.Default.RolloutView, cancellation);
        }
        catch (NoAnswerException silence) when (silence is not AccessRefusedException)
        {
            // The change goes on during a failover of the schedulers or the database.
            return null;
        }
    }
}
