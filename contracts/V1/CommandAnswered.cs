using System.Text.Json.Serialization;

namespace Quorate.Contracts.V1;

/// <summary>The result of a command. It is published once per request id and stored for queries.</summary>
public sealed record CommandAnswered : IEvent
{
    public required string RequestId { get; init; }

    /// <summary>The operation's id in the history.</summary>
    public required string Operation { get; init; }

    public ServiceName? Service { get; init; }

    /// <summary>The name of a node or cluster command, such as <c>drain</c>; null for other commands.</summary>
    public string? Command { get; init; }

    /// <summary>The subject of a node command; null for a cluster command.</summary>
    public NodeName? Node { get; init; }

    /// <summary>
    /// Who gave the command; null if unknown. The quorum service does not know the token of an HTTP caller, so its results name only the
    /// senders of bus commands.
    /// </summary>
    public string? Author { get; init; }

    /// <inheritdoc cref="Views.OperationView.ReportedLogin"/>
    public string? ReportedLogin { get; init; }

    public required ResultCode Result { get; init; }

    /// <summary><see cref="Result"/> as rgmanager's numeric code: 0 or negative.</summary>
    public required int Code { get; init; }

    /// <summary>True if the command was not attempted because of the state of the service or cluster.</summary>
    public bool IsRefused { get; init; }

    /// <summary>Where the service runs now.</summary>
    public NodeName? Owner { get; init; }

    /// <summary>The reasons for the result, including one for each node that was tried.</summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <summary>Only for <see cref="ApplyConfiguration"/>: true if a new version was stored, or in a dry run would be.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Changed { get; init; }

    /// <summary>Only in a response to <c>reply_to</c>: the fields of that message that had no effect.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Ignored { get; init; }

    /// <summary>True for the result of a dry run, which stored nothing; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? DryRun { get; init; }

    /// <summary>Only for a successful <see cref="ApplyConfiguration"/>: the version that is, or would be, active afterwards.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Version { get; init; }

    /// <summary>Only for a successful <see cref="ApplyConfiguration"/>: the version that was active before.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? OldVersion { get; init; }
}
