namespace Quorate.Contracts.V1;

/// <summary>A resource of <see cref="InspectNode.ConfigurationText"/> whose installation the node checks.</summary>
public sealed record ResourceCheck
{
    public required ServiceName Service { get; init; }

    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    /// <summary>True if the service's file systems are mounted on this node, so that a file missing from them is a problem.</summary>
    public bool IsStorageMounted { get; init; }

    /// <summary>True if it would start in a service that runs elsewhere. The node reports it if it is active here.</summary>
    public bool IsSearched { get; init; }
}
