namespace Quorate.Hosting.Bus;

/// <summary>The broker did not take a message in time. It may have it nevertheless: send again with the same message id.</summary>
public sealed class BusUnavailableException(string message, Exception? innerException = null) : Exception(message, innerException);
