using System.Collections.Concurrent;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Keeps the time of an inspection independent of the number of services, by repeating only some of their checks.</summary>
/// <remarks>
/// An inspection repeats the first checks of each agent. Until its time is used, it then makes those that found something, the new ones,
/// and the others, the oldest first. For the rest it takes the last result, if that found nothing. Checks that have none are
/// deferred: they are made one at a time after the response, for the next inspection.
/// </remarks>
internal sealed class CheckMemory(TimeProvider time)
{
    /// <summary>So many checks of each agent and action are made in every inspection, however long they take.</summary>
    private const int CertainPerAgent = 12;

    private const int ParallelMax = 4;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(5);

    private volatile IReadOnlyDictionary<string, Known> _known = new Dictionary<string, Known>();

    /// <summary>The deferred checks of the last inspection.</summary>
    public Task Remainder { get; private set; } = Task.CompletedTask;

    /// <summary>Returns a source of the results, which gives null for a check without one, and the deferred checks.</summary>
    /// <param name="checks">All that the inspection needs. The results of others are forgotten.</param>
    /// <param name="run">Makes a check.</param>
    /// <param name="timeout">Ends the checks that are running.</param>
    public async Task<(Func<AgentInvocation, AgentResult?> ResultOf, Predicate<AgentInvocation> IsDeferred)> RunAsync(
        IEnumerable<AgentInvocation> checks, Func<AgentInvocation, CancellationToken, Task<AgentResult>> run, CancellationToken timeout)
    {
        (long began, IReadOnlyDictionary<string, Known> before) = (time.GetTimestamp(), _known);
        (string Key, AgentInvocation Run, int Rank)[] all =
        [
            .. checks.DistinctBy(KeyOf).GroupBy(check => (check.Action, check.Provider, check.Type, check.File))
                .SelectMany(agent => agent.Select((check, index) => (KeyOf(check), check, Math.Min(index, CertainPerAgent)))),
        ];
        ConcurrentDictionary<string, Known> known =
            new(before.IntersectBy(all.Select(check => check.Key), pair => pair.Key).Where(pair => pair.Value.IsQuiet));
        var due = all.OrderBy(check => check.Rank).ThenBy(check => before.GetValueOrDefault(check.Key)?.IsQuiet != false)
            .ThenBy(check => before.GetValueOrDefault(check.Key)?.At)
            .TakeWhile(check => check.Rank < CertainPerAgent || time.GetElapsedTime(began) < TimeMax);
        async ValueTask CheckAsync((string Key, AgentInvocation Run, int Rank) check, CancellationToken token)
        {
            known.TryRemove(check.Key, out _);
            AgentResult result = await run(check.Run, token);
            token.ThrowIfCancellationRequested();
            known[check.Key] = new(result, time.GetTimestamp(), IsQuiet(check.Run, result));
        }

        _known = known;
        Task checking = Parallel.ForEachAsync(
            due, new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = timeout }, CheckAsync);
        await checking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dictionary<string, Known> results = new(known);

        // A check that has found a problem before is not deferred, because its finding would end.
        var deferred = all.Where(check => checking.IsCompletedSuccessfully && !results.ContainsKey(check.Key))
            .ExceptBy(before.Keys, check => check.Key).ToDictionary(check => check.Key);
        Remainder = Parallel.ForEachAsync(
            deferred.Values.TakeWhile(_ => _known == known), new ParallelOptions { MaxDegreeOfParallelism = 1 }, CheckAsync);
        return (check => results.GetValueOrDefault(KeyOf(check))?.Result, check => deferred.ContainsKey(KeyOf(check)));
    }

    private static bool IsQuiet(AgentInvocation run, AgentResult result) => run.Action switch
    {
        InstallationRules.Action => InstallationRules.Passes(result),
        Starter.Action => result is { IsSuccess: true, Output: "" },
        _ => AgentMeaning.Judge(run.Class, result) == ResourceRunState.NotRunning,
    };

    private static string KeyOf(AgentInvocation run) =>
        string.Join('\n', [run.Action, run.Resource, run.Provider, run.Type, run.File, .. run.Environment.Select(pair => $"{pair}")]);

    private sealed record Known(AgentResult Result, long At, bool IsQuiet);
}
