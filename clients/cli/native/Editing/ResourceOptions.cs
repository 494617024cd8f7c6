using System.CommandLine;
using Quorate.Contracts;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Cli.Editing;

/// <summary>The options with which <c>quorate service add</c> also adds the service's usual resources.</summary>
internal sealed class ResourceOptions
{
    private readonly Option<string?> _directory = Define("--compose", "DIRECTORY", "Run the Compose project in this directory.");
    private readonly Option<string?> _engine = Define("--engine", "ENGINE", "The project's engine: docker (the default) or podman.");
    private readonly Option<string?> _project = Define("--project", "NAME", "The project's name, if another has that of its directory.");
    private readonly Option<string?> _address = Define("--address", "IP", "Add this floating address.");
    private readonly Option<string?> _device = Define("--device", "DEVICE", "Mount this device, or HOST:/EXPORT over NFS.");
    private readonly Option<string?> _mountPoint = Define("--mountpoint", "DIRECTORY", "Where to mount it. Default: that of --compose.");
    private readonly Option<string?> _check = Define("--check", "URL", "Check the service at this HTTP or HTTPS URL, or tcp://HOST:PORT.");

    private readonly Option<string[]> _units = new("--unit")
    {
        Description = "Run this systemd unit, and let nothing else start it. Repeat the option for several, in the order of their start.",
        HelpName = "UNIT",
    };

    public string[] Units(ParseResult parsed) => parsed.GetValue(_units) ?? [];

    public EditCommand AddTo(EditCommand command)
    {
        Array.ForEach<Option>([_address, _units, _check, _directory, _engine, _project, _device, _mountPoint], command.Add);
        command.Validators.Add(result =>
        {
            string? Value(Option option) => result.GetResult(option)?.Tokens is [var token, ..] ? token.Value : null;
            string? error = Value(_engine) is not (null or "docker" or "podman") ? "--engine takes docker or podman"
                : (Value(_engine) ?? Value(_project)) is not null && Value(_directory) is null ? "--engine and --project need --compose"
                : Value(_mountPoint) is not null && Value(_device) is null ? "--mountpoint needs --device"
                : Value(_device) is not null && (Value(_mountPoint) ?? Value(_directory)) is null ? "--device needs --mountpoint"
                : Value(_directory) is not (null or ['/', ..]) ? "--compose takes an absolute path on the nodes"
                : Value(_check) is { } url && RequestOf(url) is null ? "--check takes an http:// or https:// URL, or tcp://HOST:PORT"
                : result.GetResult(_units)?.Tokens.Any(unit => !AgentCall.IsUnitName(unit.Value)) == true
                    ? "--unit takes the name of a unit, such as nginx or nginx.service"
                : null;
            if (error is not null)
            {
                result.AddError(error);
            }
        });
        return command;
    }

    public EditResult Apply(ParseResult parsed, ServiceName service, EditResult added) => Resources(parsed).Aggregate(
        added, (edit, next) => edit.Refusal is null ? ResourceEdits.Add(edit.Text, new(service, []), next.Type, next.Values) : edit);

    private static Option<string?> Define(string name, string value, string help) => new(name) { HelpName = value, Description = help };

    private static Assignment? RequestOf(string url) => url.Split("://", 2) switch
    {
        ["http" or "https", [_, ..]] => new("http", url),
        ["tcp", [_, ..] address] => new("tcp", address.TrimEnd('/')),
        _ => null,
    };

    private IEnumerable<(string Type, Assignment[] Values)> Resources(ParseResult parsed)
    {
        if (parsed.GetValue(_device) is { } device)
        {
            Assignment mount = new("mountpoint", parsed.GetValue(_mountPoint) ?? parsed.GetValue(_directory));
            yield return device.Split(":/", 2) is [[not '/', ..] host, var export]
                ? ("netfs", [new("host", host), new("export", $"/{export}"), mount])
                : ("fs", [new("device", device), mount]);
        }

        if (parsed.GetValue(_address) is { } address)
        {
            yield return ("ip", [new("address", address)]);
        }

        if (parsed.GetValue(_directory) is { } directory)
        {
            Assignment[] options = [new("engine", parsed.GetValue(_engine)), new("project", parsed.GetValue(_project))];
            yield return ("compose", [new("directory", directory), .. options.Where(option => option.Value is not null)]);
        }

        foreach (string unit in Units(parsed))
        {
            yield return ("systemd", [new("name", unit), new("unit", unit)]);
        }

        if (parsed.GetValue(_check) is { } url && RequestOf(url) is { } request)
        {
            yield return ("check", [request]);
        }
    }
}
