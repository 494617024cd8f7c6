using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>Writes the first reason of a successful apply, and reads the versions back from it.</summary>
/// <remarks>
/// An operation stores only its reasons, and a repeated request must get the same response. In every release, the first number in this
/// reason is the resulting version, and a second one is the version that it replaced.
/// </remarks>
internal static class ApplyOutcome
{
    public static string Kept(int version) => $"version {version} is already active";

    public static string Replaced(int version, int old, bool isDryRun) =>
        isDryRun ? $"dry run: version {version} would replace version {old}" : $"version {version} is active, replacing version {old}";

    /// <summary>Sets <see cref="CommandAnswered.Changed"/> and the versions in the result of an apply.</summary>
    public static CommandAnswered AddTo(CommandAnswered answer)
    {
        int[] versions = answer is { Result: ResultCode.Success, Reasons: [var outcome, ..] }
            ? [.. outcome.Split(' ', ',', ';').Select(Number).OfType<int>()]
            : [];
        return versions is [var version, ..]
            ? answer with { Changed = versions.Length > 1, Version = version, OldVersion = versions[^1] }
            : answer with { Changed = false };
    }

    private static int? Number(string word) =>
        int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;
}
