using Quorate.Hosting.Outbox;
using Quorate.Model.Editing;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>Adds the summary and the public digest to the versions that an earlier release has stored, newest first.</summary>
/// <remarks>The next start continues beyond the limits.</remarks>
internal static class MissingSummaries
{
    /// <summary>As many as the history shows.</summary>
    private const int VersionsMax = 1000;

    /// <summary>These keep the delay of a scheduler's start to about a second.</summary>
    private const int SummariesMax = 100;
    private const int CharactersMax = 4 << 20;

    public static async Task AddAsync(UnitOfWork work, CancellationToken ct)
    {
        IReadOnlyList<StoredConfiguration> history = await ConfigurationStore.HistoryAsync(work, VersionsMax + 1, ct);
        int characters = 0;
        foreach ((int index, StoredConfiguration version) in history.Take(VersionsMax).Index().Where(row => row.Item.Summary is null)
            .Take(SummariesMax).TakeWhile(_ => characters < CharactersMax))
        {
            string text = await TextOfAsync(version) ?? "";
            string? before = await TextOfAsync(history.ElementAtOrDefault(index + 1));
            characters += text.Length + (before?.Length ?? 0);
            await ConfigurationStore.SummarizeAsync(work, version.Digest, ChangeSummary.Of(before, text), ct);
            await ConfigurationStore.SetPublicDigestAsync(
                work, version.Digest, SecretGuesses.DigestWithoutSecrets(text) ?? version.Digest, ct);
        }

        async Task<string?> TextOfAsync(StoredConfiguration? listed) =>
            listed is null ? null : (await ConfigurationStore.FindAsync(work, listed.Digest, ct))?.Text;
    }
}
