namespace Quorate.Client;

/// <summary>No scheduler or broker responded, or the cluster database is unavailable. A later attempt can succeed.</summary>
public sealed class ClusterUnavailableException(string message, Exception? innerException = null)
    : QuorateException(message, innerException);
