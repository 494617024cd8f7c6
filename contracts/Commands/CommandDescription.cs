using Quorate.Contracts.V1;

namespace Quorate.Contracts.Commands;

/// <summary>One entry of the <see cref="CommandCatalogue"/>.</summary>
/// <param name="Name">Its name in the history. For a service command, also the end of its route.</param>
/// <param name="Message">Its bus message.</param>
/// <param name="CommandLine">The words after <c>quorate</c>, and the option that selects it, if any.</param>
/// <param name="Permission">Who may give it.</param>
internal sealed record CommandDescription(string Name, Type Message, string CommandLine, CommandPermission Permission)
{
    /// <summary>For a service command: the HTTP fields that it uses besides the request id.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    public bool TakesNode => Arguments.Contains("node");

    /// <summary>True if the message cannot be created without a node.</summary>
    public bool NeedsNode { get; init; }

    /// <summary>False if the scheduler cannot simulate the command.</summary>
    public bool HasPreview { get; init; } = true;

    /// <summary>True in the release that adds the message. During the upgrade, the broker may not permit its exchange yet.</summary>
    public bool IsNew { get; init; }

    /// <summary>Null unless the command is one of <see cref="CommandCatalogue.Subcommands"/>.</summary>
    public CommandHelp? Help { get; init; }

    /// <summary>The text of the dashboard's dialog for a service command; null if there is no dialog.</summary>
    public string? Effect { get; init; }

    /// <summary>Creates the message of a service command; null for other commands.</summary>
    public Func<ServiceArguments, IServiceCommand>? Create { get; init; }

    /// <summary>Recognizes a command that a field of a message selects.</summary>
    public Func<ICommand, bool>? IsSelectedBy { get; init; }
}

/// <summary>The help of a subcommand. The examples are command lines without the program's name.</summary>
internal sealed record CommandHelp(string Summary, HelpGroup Group, params string[] Examples);

/// <summary>The sections of <c>quorate help</c> that list service commands.</summary>
internal enum HelpGroup
{
    Control,
    PlannedWork,
    Recovery,
}
