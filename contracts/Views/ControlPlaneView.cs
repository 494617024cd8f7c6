using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>The control plane as the responding scheduler sees it.</summary>
public sealed record ControlPlaneView
{
    /// <summary>The quorum replicas that reported in the last hour.</summary>
    public required IReadOnlyList<ComponentView> QuorumReplicas { get; init; }

    /// <summary>The responding scheduler, and those that stored a confirmation in the last hour.</summary>
    public required IReadOnlyList<ComponentView> Schedulers { get; init; }

    /// <summary>The cluster database.</summary>
    public required ComponentView Database { get; init; }

    /// <summary>The configured brokers.</summary>
    public required IReadOnlyList<ComponentView> Brokers { get; init; }

    /// <summary><c>active</c>, <c>inactive</c> or <c>unknown</c>.</summary>
    public required string Failsafe { get; init; }

    /// <summary>The nodes whose leases a majority of quorum replicas is extending.</summary>
    public required IReadOnlyList<NodeName> FailsafeNodes { get; init; }

    /// <summary>The servers of a cluster that <c>quorate init</c> created; omitted in other layouts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ServerView>? Servers { get; init; }

    /// <summary>True for two servers, either of which can run the control plane alone; omitted in other layouts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsPair { get; init; }

    /// <summary>The machine that breaks ties between the servers of a pair; omitted if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ComponentView? Witness { get; init; }

    /// <summary>The server whose broker is behind the AMQP port of all servers; omitted in other layouts, or if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? ActiveBroker { get; init; }

    /// <summary>The hosts of the database's connection string; omitted unless there are several.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? DatabaseHosts { get; init; }

    /// <summary>The standbys that stream from the primary; omitted without the database.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? StreamingStandbys { get; init; }
}
