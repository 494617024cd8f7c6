using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Sessions;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Health;

/// <summary>Keeps the heuristics of the active configuration running. Heartbeat responses name that configuration.</summary>
internal sealed class HeuristicsCheck(SessionParts parts, GuardReport.Hello greeting, LeaseKeeper lease)
{
    /// <summary>Runs until cancelled. Call it before the first heartbeat.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        // A restarted executor may be the last node standing, and must not lose the tie-breaker's votes while it catches up.
        parts.Health.AreHeuristicsPending = greeting.LeaseDeadlineMilliseconds == 0;
        HeuristicRunner? runner = null;
        string? digest = null;
        try
        {
            while (true)
            {
                (digest, TieBreaker? settings) = await NextAsync(digest, cancellation);
                if (runner?.Matches(settings) == false)
                {
                    await runner.DisposeAsync();
                    runner = null;
                }

                if (settings is { Heuristics.IsEmpty: false })
                {
                    runner ??= new HeuristicRunner(settings, parts.Health, parts.Logger);
                }
                else
                {
                    parts.Health.Clear(TieBreaker.FailedCheck);
                    parts.Health.AreHeuristicsPending = false;
                }
            }
        }
        finally
        {
            await (runner?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    private async Task<(string Digest, TieBreaker? Settings)> NextAsync(string? current, CancellationToken cancellation)
    {
        while (true)
        {
            Task changed = lease.AnswerChanged.Next;
            string? digest = lease.NewestAnswer is not { } answer ? null : answer.HasHeuristics ? answer.ConfigurationDigest : "";
            if (digest is null || digest == current || !digest.All(char.IsAsciiHexDigitLower))
            {
                await changed.WaitAsync(cancellation);
                continue;
            }

            if (digest.Length == 0)
            {
                return (digest, null);
            }

            if (await parts.FetchConfigurationAsync(digest, greeting.Node, greeting.Incarnation, cancellation) is { } result)
            {
                return (digest, result.Configuration?.Quorum.TieBreaker);
            }
        }
    }
}
