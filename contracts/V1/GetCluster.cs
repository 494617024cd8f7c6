using Quorate.Contracts.Views;

namespace Quorate.Contracts.V1;

/// <summary>Query the cluster status. The response is <see cref="ClusterView"/>, as for <c>GET /api/cluster</c>.</summary>
public sealed record GetCluster : IQuery
{
    /// <summary>True requests the response of <c>GET /api/status</c>: with the control plane, and also without the database.</summary>
    public bool? IncludeControlPlane { get; init; }

    /// <summary>
    /// <c>findings</c> and <c>doctor</c> select <see cref="DoctorView"/> as the response. The latter can take 30 s. <c>roll</c> selects
    /// <see cref="RollView"/>.
    /// </summary>
    public string? View { get; init; }
}
