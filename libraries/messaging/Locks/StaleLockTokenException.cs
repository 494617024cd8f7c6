namespace Quorate.Hosting.Locks;

/// <summary>The lock was taken by somebody else meanwhile; what this holder decided must not be committed (rule S12).</summary>
public sealed class StaleLockTokenException(string message) : Exception(message);
