namespace Quorate.Hosting.Sagas;

/// <summary>Another transaction changed the saga's row first. The message is tried again from the start.</summary>
public sealed class SagaConflictException(string message) : Exception(message);
