using System.Text.Json.Serialization;

using Quorate.Contracts;

namespace Quorate.Client.Http;

/// <summary>What the cluster said to a command. Without <see cref="Result"/> it was only accepted.</summary>
internal sealed record CommandReply
{
    /// <summary>The operation's id in the history.</summary>
    public string? Operation { get; init; }

    /// <summary>How it ended; null while it is under way. Read from the number: the text beside it is for people.</summary>
    [JsonIgnore]
    public ResultCode? Result { get => field ?? (ResultCode?)Code; init; }

    /// <summary>The number of <see cref="Result"/>, as scripts for clusvcadm know it.</summary>
    public int? Code { get; init; }

    /// <summary>Where the service runs now.</summary>
    public NodeName? Owner { get; init; }

    /// <summary>Every reason, per node where nodes were tried.</summary>
    public IReadOnlyList<string>? Reasons { get; init; }

    /// <summary>The parts of the request that the scheduler did not use; null if there were none.</summary>
    public IReadOnlyList<string>? Ignored { get; init; }

    /// <inheritdoc cref="Contracts.V1.CommandAnswered.Changed"/>
    public bool? Changed { get; init; }

    /// <inheritdoc cref="Contracts.V1.CommandAnswered.Version"/>
    public int? Version { get; init; }

    /// <inheritdoc cref="Contracts.V1.CommandAnswered.OldVersion"/>
    public int? OldVersion { get; init; }

    /// <summary>The reason in a refusal that came before any operation was made, as problem details (RFC 9457) have it.</summary>
    public string? Detail { get; init; }

    /// <summary>Null while the command is in progress.</summary>
    public CommandResult? ToResult(string requestId) => Result is not { } code ? null : new CommandResult
    {
        RequestId = requestId,
        Operation = string.IsNullOrEmpty(Operation) ? null : Operation,
        Code = code,
        Owner = Owner,
        Reasons = Reasons ?? [],
        Ignored = Ignored ?? [],
        Changed = Changed,
        Version = Version,
        OldVersion = OldVersion,
    };
}
