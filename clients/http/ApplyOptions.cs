namespace Quorate.Client;

/// <summary>The options of <see cref="QuorateCommands.ApplyConfigurationAsync"/>.</summary>
public sealed record ApplyOptions : CommandOptions
{
    /// <summary>Ignores the file's <c>config_version</c>: changed content gets the next version, and unchanged content gets none.</summary>
    public bool AutoVersion { get; init; }

    /// <summary>Refuses the command with <see cref="Contracts.ResultCode.Again"/> unless this version is active.</summary>
    public int? IfVersion { get; init; }

    /// <summary>Returns the result without storing anything.</summary>
    public bool DryRun { get; init; }

    /// <summary>Refuses a file that has warnings.</summary>
    public bool Strict { get; init; }

    /// <summary>Accepts new warnings, and skips the check of added and changed resources on the nodes.</summary>
    public bool IsForced { get; init; }
}
