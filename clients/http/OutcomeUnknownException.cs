namespace Quorate.Client;

/// <summary>
/// A command has no result yet, and may still be executed. Send it again with <see cref="RequestId"/>: it is executed only once.
/// </summary>
public sealed class OutcomeUnknownException(string requestId, string reason, Exception? innerException = null)
    : QuorateException($"the outcome of request {requestId} is unknown: {reason}; send it again with the same request id", innerException)
{
    /// <summary>The id to resend the command with.</summary>
    public string RequestId { get; } = requestId;
}
