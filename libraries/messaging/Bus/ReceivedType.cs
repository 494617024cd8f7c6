namespace Quorate.Hosting.Bus;

/// <summary>Kept with a delivery that was understood.</summary>
/// <param name="Name">The short name of its message type.</param>
/// <param name="IsCommand">True when its sender waits for an answer.</param>
internal sealed record ReceivedType(string Name, bool IsCommand);
