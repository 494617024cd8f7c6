namespace Quorate.Client;

/// <summary>The base of the client's errors. Thrown as such for a response that the client cannot interpret.</summary>
public class QuorateException(string message, Exception? innerException = null) : Exception(message, innerException);
