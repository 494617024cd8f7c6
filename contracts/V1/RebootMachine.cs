namespace Quorate.Contracts.V1;

/// <summary>Tells an executor to reboot its machine for a roll. Repeated if lost.</summary>
public sealed record RebootMachine
{
    /// <summary>The <see cref="NodeHeartbeat.Boot"/> that is to end. An executor of another boot ignores the message.</summary>
    public required string Boot { get; init; }
}
