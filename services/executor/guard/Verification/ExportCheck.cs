using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Finds an export in the table that mountd serves. The exportfs agent goes by a state file of its own.</summary>
internal static class ExportCheck
{
    private const string ExportTable = "/var/lib/nfs/etab";

    public static async Task<Finding> InspectAsync(CheckContext context)
    {
        List<(string Directory, string Client)> exports = File.Exists(ExportTable) ? SystemTable.Read(ExportTable) : [];
        if (exports.Count == 0)
        {
            return Finding.Absent;
        }

        HashSet<string> directories = [];
        foreach (string directory in context["directory"].Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            directories.Add(directory);
            directories.Add(await context.ResolveAsync(directory));
        }

        exports.RemoveAll(export => !directories.Contains(export.Directory));
        string[] left =
        [
            .. from client in context["clientspec"].Split(' ', StringSplitOptions.RemoveEmptyEntries)
               from export in exports
               where IsSameClient(client, export.Client.Split('(')[0])
               select $"{client}:{export.Directory}",
        ];
        if (left.Length == 0)
        {
            // The table may list the client under another of its host names.
            return exports.Count == 0 ? Finding.Absent : Finding.Inconclusive;
        }

        return new Finding(SystemState.Present, $"{string.Join(", ", left)} is still exported")
        {
            RemoveAsync = () => context.ExecuteAsync(["exportfs", "-u", "--", .. left]),
        };
    }

    /// <summary>exportfs stores IPv6 addresses without brackets, and short host names with their domain.</summary>
    private static bool IsSameClient(string configured, string listed) =>
        Plain(configured) == Plain(listed) || (configured != "*" && Plain(configured) == Plain(listed).Split('.')[0]);

    private static string Plain(string client) => string.Concat(client.Where(letter => letter is not ('[' or ']'))).ToUpperInvariant();
}
