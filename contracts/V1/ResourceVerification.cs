namespace Quorate.Contracts.V1;

/// <summary>The result of a resource's verification command on a standby.</summary>
public sealed record ResourceVerification
{
    public required ServiceName Service { get; init; }

    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    /// <summary>Null if the resource is not verifiable there.</summary>
    public bool? HasPassed { get; init; }

    /// <summary>Names the command and the files in its messages, but quotes no output.</summary>
    public required string Reason { get; init; }
}
