namespace Quorate.Client;

/// <summary>A request is invalid, or names something that does not exist. Repeating it does not help.</summary>
public sealed class RequestRejectedException(string message, string reason, bool isNotFound) : QuorateException(message)
{
    /// <summary>The cluster's explanation, without the address and status that the message adds.</summary>
    public string Reason { get; } = reason;

    /// <summary>True if the service, operation, configuration version or exchange does not exist.</summary>
    public bool IsNotFound { get; } = isNotFound;
}
