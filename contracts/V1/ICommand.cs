namespace Quorate.Contracts.V1;

/// <summary>
/// What every command carries, whoever sends it: bus, HTTP or CLI. Idempotent by <see cref="RequestId"/>, answered once by
/// <see cref="CommandAnswered"/>; whoever names a <c>reply_to</c> gets the answer there too, as plain JSON.
/// </summary>
public interface ICommand
{
    /// <summary>Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.</summary>
    string RequestId { get; }

    /// <summary>The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.</summary>
    DateTimeOffset? ExpiresAt { get; }
}
