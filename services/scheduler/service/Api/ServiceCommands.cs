using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Standbys;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Converts between the service commands of the <see cref="CommandCatalogue"/> and their stored form.</summary>
internal static class ServiceCommands
{
    public const string Enable = "enable";
    public const string Disable = "disable";
    public const string Stop = "stop";
    public const string Migrate = "migrate";
    public const string Restart = "restart";
    public const string RestartRolling = "restart-rolling";
    public const string Relocate = "relocate";
    public const string Freeze = "freeze";
    public const string Unfreeze = "unfreeze";

    public static readonly IReadOnlyList<string> Names = [.. CommandCatalogue.OfServices.Select(command => command.Name)];

    private static readonly string[] Arguments = [.. CommandCatalogue.OfServices.SelectMany(command => command.Arguments).Distinct()];

    /// <summary>What the route of these commands uses.</summary>
    public static readonly RequestFields Fields = RequestFields.OfCommand(string.Join(' ', Arguments)) with
    {
        IsInapplicable = (http, name) => Arguments.Contains(name)
            && CommandCatalogue.FindOfService(http.RouteValues["command"] as string)?.Arguments.Contains(name) != true,
        Correction = name => name switch { "resource" => "the command restart-resource", "for" => "seconds", _ => null },
    };

    public static bool IsKnown(string command) => Names.Contains(command, StringComparer.Ordinal);

    /// <summary>The bus message of a command. <paramref name="command"/> must be a known one.</summary>
    public static IServiceCommand Message(string command, string requestId, ServiceName service, NodeName? node, string? argument = null)
    {
        int? seconds = int.TryParse(argument, CultureInfo.InvariantCulture, out int number) ? number : null;
        return CommandCatalogue.FindOfService(command)?.Create is { } create
            ? create(new(requestId, service, node, seconds, argument) { IsForced = argument == FailedVerifications.Force ? true : null })
            : throw new ArgumentOutOfRangeException(nameof(command), command, "not a service command");
    }

    /// <summary>What a command asks for. <paramref name="command"/> must be a known one.</summary>
    public static CommandKind KindOf(string command) => command == RestartRolling
        ? CommandKind.Restart
        : Enum.Parse<CommandKind>(command.Replace("-", "", StringComparison.Ordinal), ignoreCase: true);

    public static string NameOf(IServiceCommand command) => CommandCatalogue.Of(command).Name;

    public static NodeName? NodeOf(IServiceCommand command) => ServiceArguments.Of(command).Node;

    /// <summary>The seconds of a ban, the resource to restart, or the word that forces a relocation.</summary>
    public static string? ArgumentOf(IServiceCommand command)
    {
        var arguments = ServiceArguments.Of(command);
        return arguments.Seconds?.ToString(CultureInfo.InvariantCulture) ?? arguments.Resource
            ?? (arguments.IsForced == true ? FailedVerifications.Force : null);
    }
}
