using Quorate.Executor.Core.Agents;
using Quorate.Executor.Guard.Verification;

namespace Quorate.Executor.Guard.Starters;

/// <summary>Searches configuration files, in a child process so that the search has a time limit.</summary>
internal static class FileStarters
{
    /// <exception cref="IOException">The search failed.</exception>
    public static async Task<IEnumerable<Starter>> FindAsync(CheckContext context, StarterRules.FileSearch? search)
    {
        if (search is null || search.Paths.Where(Path.Exists).ToArray() is not [_, ..] paths)
        {
            return [];
        }

        AgentResult result = await context.TryAsync(
        [
            "grep", "-RlsP", "--exclude=*~", "--exclude=*.bak", "--exclude=*.dpkg-*", "--exclude=quorate-*.exports",
            "-e", search.Pattern, "--", .. paths,
        ]);

        // With -s, an unreadable file or a dangling link gives the status 2 without a message.
        return result is { ExitCode: 0 or 1 or 2, Errors: "" }
            ? result.Output.Split('\n').SkipLast(1).Select(file => new Starter($"{file} {search.Effect}", search.Remedy))
            : throw new IOException($"grep failed: {CheckContext.ErrorOf(result)}");
    }
}
