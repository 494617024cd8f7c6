using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Exports;

/// <summary>What the clients of a service's NFS exports depend on beside the exports themselves.</summary>
/// <param name="Exports">Its exports in start order: the resource, as <c>type:name</c>, and the directory. One resource may export several, where it is referred to.</param>
/// <param name="KeepsLocks">Whether the service has <c>nfslock</c> or an <c>nfsserver</c>.</param>
/// <param name="Addresses">Its addresses without prefix length, in start order.</param>
/// <remarks>Source: rgmanager.md 7.6.</remarks>
public sealed record ExportedTree(ImmutableArray<(string Resource, string Directory)> Exports, bool KeepsLocks, ImmutableArray<string> Addresses)
{
    /// <summary>A service that exports nothing.</summary>
    public static ExportedTree None { get; } = new([], KeepsLocks: false, []);

    /// <summary>The exported directories, in start order, each once.</summary>
    public ImmutableArray<string> Directories => [.. Exports.Select(static export => export.Directory).Distinct()];

    /// <summary>Reads it from a resolved tree.</summary>
    public static ExportedTree Of(ResourceNode tree)
    {
        ImmutableArray<AgentInvocation> starts = StartPlan.Of(tree);
        return new ExportedTree(
            [.. starts.SelectMany(ExportsOf)],
            NfsServerStart.HasNfsLock(tree) || starts.Any(run => ReplacementAgent.Of(run) == "nfsserver"),
            [.. starts.Select(AddressOf).OfType<string>().Distinct()]);
    }

    private static (string Resource, string Directory)[] ExportsOf(AgentInvocation run) =>
        ExportRun.DirectoryOf(run) is { } directory ? [(run.Resource, directory)] : [];

    private static string? AddressOf(AgentInvocation run) =>
        run is { Class: AgentClass.Ocf, Type: "IPaddr2" or "IPaddr" } && run.Environment.TryGetValue("OCF_RESKEY_ip", out string? address)
            ? address.Split('/')[0]
            : null;
}
