using System.CommandLine;
using System.Net;
using Quorate.Cli.Display;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;
using Quorate.Machine.Service.Rotating;

namespace Quorate.Cli.Setup;

/// <summary>The options, output and exit status that the commands of the machine service share.</summary>
internal static class SetupCommand
{
    public static IHost Host { get; } = new LinuxHost(static (id, text) =>
        (id < LogEvent.Warning ? Console.Out : Console.Error).WriteLine(id < LogEvent.Warning ? text : $"quorate: warning: {text}"));

    public static Option<IPAddress?> AddressOption() => new("--address")
    {
        HelpName = "IP",
        Description = "Listen only on this IPv4 or IPv6 address, to which the node name must resolve.",
        CustomParser = result =>
        {
            if (!IPAddress.TryParse(result.Tokens[0].Value, out IPAddress? address)
                || IPAddress.IsLoopback(address) || address.IsIPv6LinkLocal || address.IsIPv4MappedToIPv6)
            {
                result.AddError("--address takes an IP address without a prefix length, which is neither loopback nor link-local");
            }

            return address;
        },
    };

    public static Option<bool> AdoptOption() =>
        new("--adopt") { Description = "Take over the services that run on this machine instead of stopping them." };

    /// <summary>Gives a command its action, --dry-run and --json. Only one such command changes a machine at a time.</summary>
    public static Command Define(Command command, Func<ParseResult, SetupSteps, LocalMachine, Task> action, bool changesMachine = true)
    {
        Option<bool> dryRun = new("--dry-run") { Description = "Run the checks and list the steps, but change nothing." };
        Option<bool> json = new("--json") { Description = "Print the result as JSON, and the progress to standard error." };
        command.Options.Add(dryRun);
        command.Options.Add(json);
        command.SetAction(async (parsed, cancellation) =>
        {
            LocalMachine machine = new(Host, cancellation);
            SetupSteps steps = new(Host, parsed.GetValue(dryRun));
            TextWriter output = Console.Out;
            Console.SetOut(parsed.GetValue(json) ? Console.Error : output);
            int code = await ReportAsync(
                async () =>
                {
                    using IDisposable? held = steps.IsDryRun || !changesMachine ? null : await machine.Store.LockAsync("command");
                    await action(parsed, steps, machine);
                },
                error => steps.Result["error"] = error);
            if (code != ExitCode.Done && steps is { IsDryRun: false, Descriptions.Count: > 0 })
            {
                Console.Error.WriteLine("Run the same command again to continue.");
            }

            Console.SetOut(output);
            if (parsed.GetValue(json))
            {
                steps.Result["succeeded"] = code == ExitCode.Done;
                steps.Result["dryRun"] = steps.IsDryRun;
                steps.Result["steps"] = JsonOutput.Array(steps.Descriptions);
                output.WriteLine(JsonOutput.Text(steps.Result));
            }

            return code;
        });
        return command;
    }

    /// <summary>Runs an action that needs root, and turns its failure into a message and an exit status.</summary>
    public static async Task<int> ReportAsync(Func<Task> action, Action<string>? onFailure = null)
    {
        try
        {
            await (Environment.IsPrivilegedProcess ? action() : throw new SetupException("this command must be run as root"));
            return ExitCode.Done;
        }
        catch (Exception failure) when (Failure.IsExpected(failure) || failure is OperationCanceledException)
        {
            string error = Failure.IsExpected(failure) ? failure.Message : "interrupted";
            onFailure?.Invoke(error);
            await Console.Error.WriteLineAsync($"quorate: {error}");
            return ExitCode.Refused;
        }
    }

    public static Command CertificatesGroup() => new("certificates", "Manage the TLS certificates that quorate init and join created.")
    {
        Define(
            new("renew", "Give every server a new certificate, without a restart. Run it on a server."),
            (_, steps, machine) => CertificateRenewal.RenewAllAsync(steps, machine)),
    };

    public static Command Rotate()
    {
        Option<bool> prepare = new("--prepare") { Description = "Only add the new authority, so that clients can trust it first." };
        return Define(
            new("rotate", "Replace the certificate authority and all generated passwords. Services keep running.") { prepare },
            (parsed, steps, machine) => new RotationRun(steps, machine).RunAsync(parsed.GetValue(prepare)));
    }

    public static Command DatabaseGroup() => new("database", "Manage the PostgreSQL cluster that quorate init created.")
    {
        Define(
            new("upgrade", "Move the database to the newest installed PostgreSQL. Services keep running. Run it on a server."),
            (_, steps, machine) => new DatabaseUpgrade(machine).RunAsync(steps)),
        Define(
            new("grant", "Let the system user postgres connect as superuser on this server. That gives it control of the cluster."),
            (_, steps, machine) => AccountChanges.SetGrantAsync(isGranted: true, steps, machine)),
        Define(
            new("revoke", "Take that access away from the system user postgres on this server."),
            (_, steps, machine) => AccountChanges.SetGrantAsync(isGranted: false, steps, machine)),
    };
}
