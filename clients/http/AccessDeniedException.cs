namespace Quorate.Client;

/// <summary>The token or the broker login is missing or wrong, or its role does not permit the request.</summary>
public sealed class AccessDeniedException(string message, Exception? innerException = null) : QuorateException(message, innerException);
