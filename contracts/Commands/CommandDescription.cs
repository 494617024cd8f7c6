using Quorate.Contracts.V1;

namespace Quorate.Contracts.Commands;

/// <summary>One entry of the <see cref="CommandCatalogue"/>.</summary>
/// <param name="Name">Its name in the history. For a service command, also the end of its route.</param>
/// <param name="Message">Its bus message.</param>
/// <param name="CommandLine">The words after <c>quorate</c>, and the option that selects it, if any.</param>
internal sealed record CommandDescription(string Name, Type Message, string CommandLine)
{
    /// <summary>For a service command: the HTTP fields that it uses besides the request id.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Creates the message of a service command; null for other commands.</summary>
    public Func<ServiceArguments, IServiceCommand>? Create { get; init; }

    /// <summary>Recognizes a command that a field of a message selects.</summary>
    public Func<ICommand, bool>? IsSelectedBy { get; init; }
}
