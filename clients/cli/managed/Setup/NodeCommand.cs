using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Cli.Fence;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Joining;
using Quorate.Machine.Service.Repair;
using Quorate.Machine.Service.Returning;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate node</c>.</summary>
internal static class NodeCommand
{
    public const int TokenSecondsDefault = 3600;

    private const int TokenSecondsMax = 7 * 24 * 3600;

    public static Command Create() => new("node", "Manage the machines of a cluster that quorate init created.")
    {
        Status.ListCommands.Nodes(), Restraints.NodeWaitCommand.Create(), Token(), Remove(), Pair(), Refresh(), Resume(),
        WriteEngineSettings(), ContinueAlone(),
    };

    private static Command Token()
    {
        Option<int> ttl = new("--ttl")
        {
            Description = "How long the token is valid.", HelpName = "SECONDS", DefaultValueFactory = _ => TokenSecondsDefault,
        };
        Option<bool> json = JsonOutput.Option();
        Command command = new("token", "Print a token for quorate join. Run it on a server.") { ttl, json };
        static string Issue(int seconds) => Enrollment.IssueToken(seconds, new(SetupCommand.Host, default)).ToString();
        command.SetAction((parsed, _) => SetupCommand.ReportAsync(() => parsed.GetValue(ttl) is >= 1 and <= TokenSecondsMax and var seconds
            ? Console.Out.WriteLineAsync(parsed.GetValue(json)
                ? JsonOutput.Text(new JsonObject { ["token"] = Issue(seconds), ["ttlSeconds"] = seconds })
                : Issue(seconds))
            : throw new SetupException($"--ttl must be 1 to {TokenSecondsMax} seconds")));
        return command;
    }

    private static Command Remove()
    {
        Argument<string> node = new("NODE") { Description = "The node's name." };
        Option<bool> force = new("--force") { Description = "Only stop and reset this machine, without checks or changes to the cluster." };
        Option<bool> keep = new("--keep-services") { Description = "With --force, in maintenance mode: leave the services running." };
        Option<bool> lost = new("--database-lost")
        {
            Description = "Keep the services without maintenance mode. They can run twice unless you reset all machines at once.",
        };
        Command command = new("remove", "Remove a machine from the cluster. Run it on that machine or, if that is down, on a server.")
        {
            node, force, keep, lost,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(keep) && !result.GetValue(force))
            {
                result.AddError("--keep-services needs --force");
            }

            if (result.GetValue(lost) && !result.GetValue(keep))
            {
                result.AddError("--database-lost needs --keep-services");
            }
        });
        return SetupCommand.Define(
            command,
            (parsed, steps, machine) =>
            {
                NodeRemoval removal = new(parsed.GetRequiredValue(node), machine);
                return parsed.GetValue(force)
                    ? removal.ForceAsync(steps, parsed.GetValue(keep), parsed.GetValue(lost)) : removal.RunAsync(steps);
            });
    }

    private static Command Pair() => SetupCommand.Define(
        new("pair", "Let two servers that remain of three survive the loss of either. This relocates services. Run it on a server."),
        (_, steps, machine) => new LayoutChange(steps, machine).PairAsync());

    private static Command Resume() => SetupCommand.Define(
        new("resume", "Let a machine that stays out of the cluster start with its own data, once the cause is gone."),
        (_, steps, machine) => MachineExclusion.EndAsync(steps, machine));

    private static Command Refresh()
    {
        Option<bool> restart = new("--restart")
        {
            Description = "Also restart Quorate's daemons here, and engines that were updated. This moves the node's services.",
        };
        Option<IPAddress?> address = SetupCommand.AddressOption();
        Option<bool> all = new("--all-addresses") { Description = "Listen on all addresses, and not only on one. Not in an IPv6 cluster." };
        Option<bool> force = new("--force") { Description = "Restart even if a service would stop, or the cluster needs the machine now." };
        Command command = new("refresh", "Update this machine's generated files and the broker's permissions.")
        {
            restart, force, address, all,
        };
        return SetupCommand.Define(command, (parsed, steps, machine) =>
            (parsed.GetValue(address), parsed.GetValue(all), parsed.GetValue(restart)) switch
            {
                (null, false, var restarts) => MachineRefresh.RunAsync(restarts, steps, machine, parsed.GetValue(force)),
                (not null, true, _) => throw new SetupException("give either --address or --all-addresses"),
                (var chosen, _, false) => MachineRefresh.BindAsync(chosen, steps, machine),
                _ => throw new SetupException("a change of the address takes effect with a reboot; omit --restart"),
            });
    }

    private static Command ContinueAlone()
    {
        Argument<string[]> nodes = new("NODE") { Arity = ArgumentArity.OneOrMore };
        Command command = new(SurvivorStart.Subcommand, "For quorate fence ack: continue without these machines.") { nodes };
        command.Hidden = true;
        command.SetAction(async (parsed, cancellation) =>
        {
            // Standard output is for the caller's result.
            Console.SetOut(Console.Error);
            (string[] named, bool isNeeded) = (parsed.GetRequiredValue(nodes), true);
            int code = await SetupCommand.ReportAsync(async () =>
                isNeeded = await StartAlone.RunAsync(named, SurvivorStart.Warning(named), new(SetupCommand.Host, cancellation)));
            return isNeeded ? code : SurvivorStart.NotNeeded;
        });
        return command;
    }

    private static Command WriteEngineSettings()
    {
        Argument<string> configuration = new("FILE") { Description = "cluster.conf." };
        Argument<string> directory = new("DIRECTORY") { Description = "Receives the files." };
        Option<int?> ttl = new("--ttl") { Description = "Overrides the file's lease.", HelpName = "MS" };
        Command command = new("engine-settings", "Write the engine settings that suit a lease.") { configuration, directory, ttl };
        command.Hidden = true;
        command.SetAction((parsed, cancellation) => SetupCommand.ReportAsync(async () =>
        {
            EngineSettings settings = new(parsed.GetValue(ttl) is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds)
                : EngineSettings.LeaseOf(await File.ReadAllTextAsync(parsed.GetRequiredValue(configuration), cancellation), ""));
            foreach ((string name, string text) in settings.Files())
            {
                await File.WriteAllTextAsync(Path.Combine(parsed.GetRequiredValue(directory), name), text, cancellation);
            }
        }));
        return command;
    }
}
