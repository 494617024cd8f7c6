namespace Quorate.Contracts.Views;

/// <summary>The body of <c>POST /api/config/preview</c>.</summary>
public sealed record ConfigurationEditRequest
{
    /// <summary>The whole edited file. Its <c>config_version</c> is ignored.</summary>
    public required string Text { get; init; }

    /// <summary>The version that was active when the edit began.</summary>
    public required int BaseVersion { get; init; }
}
