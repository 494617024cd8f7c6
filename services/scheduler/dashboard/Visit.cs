using System.Globalization;
using Microsoft.AspNetCore.Http;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Dashboard.Advice;

namespace Quorate.Scheduler.Dashboard;

/// <summary>The input of one rendering. <paramref name="Page"/> is null for a preview.</summary>
public sealed record Visit(ApiClient Api, IQueryCollection Query, CallerView Caller, ClusterView Cluster, DateTimeOffset Now, string? Page)
{
    /// <summary>Why the page could not be loaded.</summary>
    internal string? Failure { get; init; }

    internal bool IsOperator => Caller.Role == "operator";

    internal bool IsFresh => Cluster.Freshness == Freshness.Fresh;

    internal bool HasDatabase => Cluster.ControlPlane?.Database.State != ComponentState.Unreachable;

    /// <summary>Why the viewer cannot send commands; null if that is possible.</summary>
    internal string? Obstacle => !IsOperator ? "Requires an operator token" : !HasDatabase ? "Requires the database" : null;

    internal TextScanner Scanner => field ??= new(Cluster);

    internal ServiceName? Service => Text("service") is { } name ? ServiceName.Parse(name) : null;

    internal string? Text(string parameter) => Query[parameter].ToString() is { Length: > 0 } value ? value : null;

    internal int? Number(string parameter) => int.TryParse(Text(parameter), CultureInfo.InvariantCulture, out int value) ? value : null;
}
