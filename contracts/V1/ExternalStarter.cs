namespace Quorate.Contracts.V1;

/// <summary>A setting of a node that can start or stop a resource outside cluster control. See <see cref="NodeInspection"/>.</summary>
public sealed record ExternalStarter
{
    public required ServiceName Service { get; init; }

    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    public required string Reason { get; init; }

    public required string Remedy { get; init; }

    /// <summary>False if the setting may concern another instance of the same software.</summary>
    public required bool IsCertain { get; init; }
}
