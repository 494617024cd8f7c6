namespace Quorate.Contracts.V1;

/// <summary>The error response to a query.</summary>
public sealed record NotFound
{
    /// <summary>
    /// <c>noService</c> for an unknown service, <c>invalid</c> for an invalid query, <c>again</c> if the database is unavailable (retry
    /// later), or <c>fail</c> for an internal error.
    /// </summary>
    public required ResultCode Result { get; init; }

    /// <summary>The number of <see cref="Result"/>.</summary>
    public required int Code { get; init; }

    /// <summary>The error and the next step.</summary>
    public required string Reason { get; init; }
}
