using Quorate.Contracts;

namespace Quorate.Client;

/// <summary>The cluster refused a command, or attempted it without success. To try again, use a new request id.</summary>
public sealed class CommandFailedException(CommandResult result)
    : QuorateException(string.Join("; ", [$"request {result.RequestId}: {ResultCodeText.Of(result.Code)}", .. result.Reasons]))
{
    /// <summary>The result code and the reasons.</summary>
    public CommandResult Result { get; } = result;
}
