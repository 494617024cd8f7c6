using System.Collections.Immutable;

namespace Quorate.Model.Configuration;

/// <summary>What reading a <c>cluster.conf</c> gave: as much as is sound, and every finding at once.</summary>
/// <param name="Configuration">Null only when the text is no XML or not a cluster's.</param>
/// <param name="Problems">In line order.</param>
public sealed record ConfigurationResult(ClusterConfiguration? Configuration, ImmutableArray<ConfigProblem> Problems)
{
    /// <summary>Warnings about valid attributes that have no effect, in line order. They are not in <see cref="Problems"/>.</summary>
    public ImmutableArray<ConfigProblem> IneffectiveAttributes { get; init; } = [];

    /// <summary>The attributes that the reader could not check, because they belong to an agent.</summary>
    public ImmutableArray<AgentOption> AgentOptions { get; init; } = [];

    /// <summary>Everything to show to an operator, in line order.</summary>
    public ImmutableArray<ConfigProblem> Diagnostics => [.. Problems.Concat(IneffectiveAttributes).OrderBy(problem => problem.Line)];

    /// <summary>The findings for which a resource, with all below it, was left out of its tree; a service may be left out whole. In line order.</summary>
    public IEnumerable<ConfigProblem> BrokenTrees => Problems.Where(problem => problem.Severity == ConfigSeverity.Error && problem.Code
        is ProblemCode.MissingAttribute or ProblemCode.Collision or ProblemCode.UnresolvedReference or ProblemCode.ReferenceToInline
            or ProblemCode.TooManyReferences or ProblemCode.UnknownElement or ProblemCode.ForbiddenChild or ProblemCode.NestedTooDeep
            or ProblemCode.BadAgentName);
}
