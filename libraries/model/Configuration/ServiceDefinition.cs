using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Resources;

namespace Quorate.Model.Configuration;

/// <summary>One service: the root of a resource tree, with what decides where and when it runs.</summary>
/// <remarks>Source: rgmanager.md 1.4, with the booleans of DESIGN 9 (1, yes, true and on are all true).</remarks>
public sealed record ServiceDefinition
{
    internal const int DefaultPriority = 1;

    public required ServiceName Name { get; init; }

    /// <summary>The failover domain's name as written; null where none is given. It may name a domain that does not exist (#66).</summary>
    public string? Domain { get; init; }

    /// <summary>True where a never-run service starts by itself.</summary>
    public required bool IsAutostart { get; init; }

    /// <summary>0: shares nodes. 1 or more: runs alone on its node; the number is the priority among exclusive ones, 1 first.</summary>
    public required int Exclusive { get; init; }

    public required RecoveryPolicy Recovery { get; init; }

    /// <summary>How many local restarts within <see cref="RestartExpireTime"/>; 0 means no bound.</summary>
    public required int MaxRestarts { get; init; }

    /// <summary>After which time a restart no longer counts; zero means never.</summary>
    public required TimeSpan RestartExpireTime { get; init; }

    public StopFailurePolicy OnStopFailure { get; init; }

    /// <summary>From 0: lower ones are placed and started first, and win where not all can run.</summary>
    public int Priority { get; init; }

    /// <summary>True if the file sets no priority. The service then asks for room with <see cref="DefaultPriority"/>.</summary>
    internal bool HasDefaultPriority { get; init; }

    /// <summary>The priority with which it keeps its node. A service without a priority is never displaced.</summary>
    internal int HeldPriority => HasDefaultPriority ? 0 : Priority;

    /// <summary>What it asks of other services, in document order: <c>@depend</c> first, then <c>dependencies</c>.</summary>
    public ImmutableArray<ServiceDependency> Dependencies { get; init; } = [];

    /// <summary>The services whose nodes it prefers or avoids, in document order.</summary>
    public ImmutableArray<ServicePreference> Preferences { get; init; } = [];

    /// <summary>Set for an instance of a clone and for its promoted role.</summary>
    public CloneMember? InClone { get; init; }

    /// <summary>What must run on its node.</summary>
    public ImmutableArray<HostRequirement> Hosts { get; init; } = [];

    /// <summary>What its node's attributes must be; null for no rule.</summary>
    public NodeRule? Where { get; init; }

    /// <summary>The nodes that it prefers when it is placed; null for no rule.</summary>
    public NodeRule? PreferWhere { get; init; }

    /// <summary>Ranks the nodes. The service moves to a better one, also while it runs.</summary>
    internal NodeRanking? MoveWhere { get; init; }

    /// <summary>What it takes of its node's capacity; null for nothing.</summary>
    internal Amounts? Uses { get; init; }

    /// <summary>For a member of a clone: its <c>ocf</c> resources.</summary>
    internal IEnumerable<ResourceNode> CloneAgents =>
        InClone is null ? [] : ResourceOrder.Start(Tree).Where(node => node.InClone is not null);

    /// <summary>The services that must run before this one starts.</summary>
    public IEnumerable<ServiceName> Needs =>
        Dependencies.Where(dependency => dependency.Require is Requirement.Start or Requirement.Always).Select(dependency => dependency.Target);

    /// <summary>The resources, resolved: references looked up, attributes inherited.</summary>
    public required ResourceNode Tree { get; init; }

    /// <summary>The configured resources that <see cref="Tree"/> lacks, each with its line and the cause.</summary>
    public ImmutableArray<string> MissingResources { get; init; } = [];

    /// <summary>True for a child of <c>rm</c> whose type is unknown. Status lists it, and it never starts.</summary>
    public bool IsPlaceholder { get; init; }

    /// <summary>The line of its element in the configuration, from 1.</summary>
    public required int Line { get; init; }

    /// <summary>True if its resources, when found on a node, are this service's. A clone's are those of that node's instance.</summary>
    public bool IsOwnCopyOn(NodeName node) => InClone is null || InClone.Node == node;
}
