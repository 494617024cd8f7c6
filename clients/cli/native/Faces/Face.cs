using System.Reflection;
using Quorate.Cli.Faces.Clustat;
using Quorate.Cli.Faces.Clusvcadm;

namespace Quorate.Cli.Faces;

/// <summary>The tools of the original by their names: <c>quorate clustat -x</c>, or the link <c>clustat</c>.</summary>
/// <remarks>
/// Their command lines, output and exit codes are the original's, so that scripts written for it keep working; they do not use the
/// exit codes of <c>quorate</c>. Source: rgmanager.md 5.
/// </remarks>
/// <param name="Word">The name of the tool.</param>
/// <param name="Description">For the help of <c>quorate</c>.</param>
/// <param name="RunAsync">Runs it with its own command line and returns its exit code.</param>
/// <param name="Prepare">Runs first, before the interrupt has a meaning.</param>
internal sealed record Face(string Word, string Description, Func<IReadOnlyList<string>, CancellationToken, Task<int>> RunAsync, Action? Prepare = null)
{
    /// <summary>All that the client runs itself.</summary>
    public static IReadOnlyList<Face> All { get; } =
    [
        new("clustat", "Show the cluster's status, like rgmanager's clustat.", ClustatFace.RunAsync),
        new("clusvcadm", "Control services, like rgmanager's clusvcadm.", ClusvcadmFace.RunAsync),
        new("clufindhostname", "Resolve an address or a short name to a full host name.", ClufindhostnameFace.RunAsync),
        new("clulog", "Write a message to the system log.", ClulogFace.RunAsync),
    ];

    /// <summary>The version that <c>-v</c> prints.</summary>
    public static string Version { get; } =
        typeof(Face).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "0";

    /// <summary>The tool of a name; null for none.</summary>
    public static Face? Find(string word) => All.FirstOrDefault(face => face.Word == word);
}
