using System.Globalization;
using Microsoft.AspNetCore.Http;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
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

    internal bool IsObserver => Caller.Role == "observer";

    internal TextScanner Scanner => field ??= new(Cluster);

    internal ServiceName? Service => Text("service") is { } name ? ServiceName.Parse(name) : null;

    /// <summary>What is not in the catalogue, such as the replay of a message, is for operators.</summary>
    internal bool MayGive(string command, ServiceName? service) =>
        CommandCatalogue.Find(command == Commands.DrainRestarting ? OrderName.Drain : command) is { } described
            ? CommandAccess.RefusalOf(Caller, described, service) is null : IsOperator;

    internal string? Text(string parameter) => Query[parameter].ToString() is { Length: > 0 } value ? value : null;

    internal int? Number(string parameter) => int.TryParse(Text(parameter), CultureInfo.InvariantCulture, out int value) ? value : null;
}
