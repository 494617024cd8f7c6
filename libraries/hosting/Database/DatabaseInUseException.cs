namespace Quorate.Hosting.Database;

/// <summary>Another process has the embedded database open. Two processes would each believe to be the only arbiter.</summary>
public sealed class DatabaseInUseException(string message, Exception innerException) : Exception(message, innerException);
