namespace Quorate.Contracts.Views;

/// <summary>A command with its progress and result.</summary>
public sealed record OperationView
{
    /// <summary>Its id in the history.</summary>
    public required string Operation { get; init; }

    /// <summary>The idempotency key of the request.</summary>
    public required string RequestId { get; init; }

    /// <summary>As the API calls it: <c>enable</c>, <c>drain</c>, <c>apply-configuration</c>...</summary>
    public required string Command { get; init; }

    /// <summary>Who gave the command: the name of the API token, or the user that the broker verified. Null if unknown.</summary>
    public string? Author { get; init; }

    /// <summary>The person that the client has named, such as the login behind sudo. It is not verified; null if none.</summary>
    public string? ReportedLogin { get; init; }

    /// <summary>The service; null for a node or cluster command.</summary>
    public ServiceName? Service { get; init; }

    /// <summary>The subject or target node; null if the command names none.</summary>
    public NodeName? Node { get; init; }

    /// <summary><c>accepted</c> (queued), <c>taken</c> (in progress) or <c>answered</c> (completed).</summary>
    public required string State { get; init; }

    /// <summary>Null until the command completes.</summary>
    public ResultCode? Result { get; init; }

    /// <summary><see cref="Result"/> as rgmanager's numeric code: 0 or negative. Null until the command completes.</summary>
    public int? Code { get; init; }

    /// <summary>True if the command was not attempted.</summary>
    public required bool IsRefused { get; init; }

    /// <summary>The owner of the service when the command completed.</summary>
    public NodeName? Owner { get; init; }

    /// <summary>The reasons for the result, including one for each node that was tried.</summary>
    public required IReadOnlyList<string> Reasons { get; init; }

    public required DateTimeOffset RequestedAt { get; init; }

    /// <summary>Null until the command completes.</summary>
    public DateTimeOffset? AnsweredAt { get; init; }
}
