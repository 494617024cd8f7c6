namespace Quorate.Cli.Api;

/// <summary>The cluster answered that this caller may not: no token, one that does not count, or one of another role. Exit status 1.</summary>
internal sealed class AccessRefusedException(string message, Exception? innerException = null) : NoAnswerException(message, innerException);
