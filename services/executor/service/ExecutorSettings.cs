using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Executor.Service;

/// <summary>One executor's settings, checked.</summary>
public sealed record ExecutorSettings
{
    /// <summary>Which <c>clusternode</c> this is.</summary>
    public required NodeName Node { get; init; }

    /// <summary>Where operations and configurations are kept; the guard keeps its journal in a directory of its own.</summary>
    public required string StateDirectory { get; init; }

    /// <summary>The <c>cluster.conf</c> to begin with, while this node has heard of none; empty, or missing, for none.</summary>
    public string ConfigurationFile { get; init; } = "";

    /// <summary>How many operations run at a time.</summary>
    public ConcurrencyLimits Concurrency { get; init; } = ConcurrencyLimits.Of(new());

    /// <summary>The directories searched for the agents of <c>unfence</c> devices.</summary>
    public ImmutableArray<string> FenceAgentDirectories { get; init; } = ["/usr/sbin"];

    /// <summary>The time that such an agent may take beyond its own timeouts.</summary>
    public TimeSpan FenceTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The shortest time between two searches for copies outside cluster control; null for no searches.</summary>
    internal TimeSpan? StrayCheckInterval { get; init; }
}
