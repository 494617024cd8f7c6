using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The findings of quorate-repair on one server.</summary>
/// <param name="Server">The server that was checked.</param>
/// <param name="Servers">All joined servers; empty if unknown.</param>
/// <param name="Engines">The engines that Quorate runs on them.</param>
/// <param name="Problems">The problems of this server.</param>
public sealed record ServerReport(
    string Server, IReadOnlyList<string> Servers, IReadOnlyList<string> Engines, IReadOnlyList<ProblemView> Problems)
{
    /// <summary>The servers are a pair.</summary>
    public bool IsPair { get; init; }

    /// <summary>The pair's witness, if it has one.</summary>
    public string? Witness { get; init; }

    /// <summary>The server to whose broker the reporting server passes connections, if it does.</summary>
    public string? ActiveBroker { get; init; }
}
