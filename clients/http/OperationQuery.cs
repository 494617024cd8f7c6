using Quorate.Contracts;

namespace Quorate.Client;

/// <summary>Selects the commands that <see cref="QuorateHttpClient.GetOperationsAsync"/> lists. All given conditions must hold.</summary>
public sealed record OperationQuery
{
    /// <summary>The service of the command.</summary>
    public string? Service { get; init; }

    /// <summary>The subject or target node of the command.</summary>
    public string? Node { get; init; }

    /// <summary>The name of the command, such as <c>relocate</c> or <c>drain</c>.</summary>
    public string? Command { get; init; }

    /// <summary><c>accepted</c> (queued), <c>taken</c> (in progress) or <c>answered</c> (completed).</summary>
    public string? State { get; init; }

    /// <summary>The result of the command.</summary>
    public ResultCode? Result { get; init; }

    /// <summary>The number of commands to return, 1 to 1000. The default is 100.</summary>
    public int Last { get; init; } = 100;

    /// <summary>For the next page: the operation id of the last command of the previous page.</summary>
    public string? Before { get; init; }
}
