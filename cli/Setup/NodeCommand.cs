using System.CommandLine;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Cli.Pair;
using Quorate.Cli.Repair;
using Quorate.Cli.Survival;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate node</c>.</summary>
internal static class NodeCommand
{
    public const int TokenSecondsDefault = 3600;

    private const int TokenSecondsMax = 7 * 24 * 3600;
    private const string RepairLink = "/etc/systemd/system/multi-user.target.wants/quorate-repair.service";

    public static Command Create() =>
        new("node", "Manage the machines of a cluster that quorate init created.")
        {
            Token(), Remove(), Pair(), Refresh(), Serve(), Maintain(), Repair(), WatchPeer(), BeforeStop(), WriteEngineSettings(),
            StartAloneCommand.Create(), TermCheck.Create(), Departure.Create(),
        };

    public static JoinToken IssueToken(int seconds)
    {
        Secrets secrets = MachineStore.Cluster().RequireSecrets();
        MachineState machine = MachineStore.State();
        using X509Certificate2 certificate = MachineStore.Certificate();
        Preflight.Require([MachineStore.Cluster().IsServer(machine.Node) ? null : "a witness issues no tokens; run this on a server"]);
        return machine.IsComplete
            ? JoinToken.Issue(secrets, machine.Node, Certificates.Fingerprint(certificate), DateTimeOffset.UtcNow.AddSeconds(seconds))
            : throw new SetupException("the setup of this machine is incomplete; repeat quorate init or quorate join first");
    }

    private static Command Token()
    {
        Option<int> ttl = new("--ttl")
        {
            Description = "How long the token is valid.", HelpName = "SECONDS", DefaultValueFactory = _ => TokenSecondsDefault,
        };
        Option<bool> json = JsonOutput.Option();
        Command command = new("token", "Print a token for quorate join. Run it on a server.") { ttl, json };
        command.SetAction((parsed, _) => SetupSteps.ReportAsync(() => parsed.GetValue(ttl) is >= 1 and <= TokenSecondsMax and var seconds
            ? Console.Out.WriteLineAsync(parsed.GetValue(json)
                ? JsonOutput.Text(new JsonObject { ["token"] = IssueToken(seconds).ToString(), ["ttlSeconds"] = seconds })
                : IssueToken(seconds).ToString())
            : throw new SetupException($"--ttl must be 1 to {TokenSecondsMax} seconds")));
        return command;
    }

    private static Command Remove()
    {
        Argument<string> node = new("NODE") { Description = "The node's name." };
        Option<bool> force = new("--force") { Description = "Only stop and reset this machine, without checks or changes to the cluster." };
        Option<bool> keep = new("--keep-services") { Description = "With --force, in maintenance mode: leave the services running." };
        Command command = new("remove", "Remove a machine from the cluster. Run it on that machine or, if that is down, on a server.")
        {
            node, force, keep,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(keep) && !result.GetValue(force))
            {
                result.AddError("--keep-services needs --force");
            }
        });
        return SetupSteps.Define(
            command,
            (parsed, steps, cancellation) =>
            {
                NodeRemoval removal = new(parsed.GetRequiredValue(node), cancellation);
                return parsed.GetValue(force) ? removal.ForceAsync(steps, parsed.GetValue(keep)) : removal.RunAsync(steps);
            });
    }

    private static Command Pair() => SetupSteps.Define(
        new("pair", "Let two servers that remain of three survive the loss of either. This relocates services. Run it on a server."),
        (_, steps, cancellation) => new LayoutChange(MachineStore.State().Node, steps, cancellation).PairAsync());

    private static Command Refresh()
    {
        Option<bool> restart = new("--restart")
        {
            Description = "Also restart Quorate's daemons here, and engines that were updated. This moves the node's services.",
        };
        Command command = new("refresh", "Update this machine's generated files and the broker's permissions.") { restart };
        return SetupSteps.Define(command, async (parsed, steps, cancellation) =>
        {
            if (parsed.GetValue(restart))
            {
                await Daemons.CheckRestartAsync(cancellation);
            }

            await steps.RunAsync("update settings and credentials", async () =>
            {
                await HostsFile.RefreshAsync(MachineStore.Cluster(), cancellation);
                await UpdateServerAsync(await new ServerPeers(cancellation).RefreshAsync(), cancellation);
            });
            // A broker that cannot join the others yet gets the permissions when it does.
            if (MachineStore.Cluster() is var cluster && cluster.IsServer(MachineStore.State().Node) && !EngineUnit.Broker.IsSuspended)
            {
                await steps.RunAsync("update the broker's permissions", () => BrokerAccounts.ImportAsync(cluster, cancellation));
            }

            if (parsed.GetValue(restart))
            {
                await new EngineRestart(MachineStore.State().Node, steps, cancellation).RunAsync();
                await steps.RunAsync("restart the daemons", () => Daemons.RestartAsync(cancellation));
            }
        });
    }

    /// <summary>Starts the repair service, which a server of an earlier release lacks, and saves what a repair cannot derive.</summary>
    private static async Task UpdateServerAsync(ClusterRecord cluster, CancellationToken cancellation)
    {
        MachineState machine = MachineStore.State();
        if (cluster.IsServer(machine.Node) && machine.IsComplete && !File.Exists(RepairLink))
        {
            await SystemProgram.EnableAsync(["quorate-repair"], cancellation);
        }

        // Completes a change of the layout that this server missed.
        if (cluster.IsServer(machine.Node) && machine.IsComplete && machine.Layout != ServerLayout.Of(cluster))
        {
            await new ServerLayout(machine.Node, cancellation).ApplyAsync();
        }

        if (cluster.RunsBroker(machine.Node))
        {
            await OperatorDefinitions.SaveAsync(cancellation);
        }
    }

    private static Command Repair()
    {
        Command command = new("repair", "For quorate-repair.service: check and repair this server's engines.") { Hidden = true };
        command.SetAction((_, cancellation) => SetupSteps.ReportAsync(() => RepairService.RunAsync(cancellation)));
        return command;
    }

    private static Command WatchPeer()
    {
        Command command = new("watch-peer", "For quorate-pair.service: take over from the other server.") { Hidden = true };
        command.SetAction((_, cancellation) => SetupSteps.ReportAsync(() => PairService.RunAsync(cancellation)));
        return command;
    }

    private static Command BeforeStop()
    {
        EngineUnit[] units = [EngineUnit.Etcd, EngineUnit.Database, EngineUnit.Broker];
        Argument<string> kind = new Argument<string>("ENGINE").AcceptOnlyFromAmong([.. units.Select(unit => unit.Kind)]);
        Command command = new("hand-over", "For the engines' units: prepare for a stop.") { kind };
        command.Hidden = true;
        // Quorate suspends a unit that it stops itself. It has then handed over already, or the engine does not work.
        command.SetAction((parsed, cancellation) => SetupSteps.ReportAsync(() =>
            units.Single(unit => unit.Kind == parsed.GetValue(kind)) is { IsSuspended: false } stopping
                ? new HandOver(MachineStore.State().Node, cancellation).BeforeStopAsync(stopping) : Task.CompletedTask));
        return command;
    }

    private static Command WriteEngineSettings()
    {
        Argument<string> configuration = new("FILE") { Description = "cluster.conf." };
        Argument<string> directory = new("DIRECTORY") { Description = "Receives the files." };
        Option<int?> ttl = new("--ttl") { Description = "Overrides the file's lease.", HelpName = "MS" };
        Command command = new("engine-settings", "Write the engine settings that suit a lease.") { configuration, directory, ttl };
        command.Hidden = true;
        command.SetAction((parsed, cancellation) => SetupSteps.ReportAsync(async () =>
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

    private static Command Serve()
    {
        Command command = new("serve", "For quorate-setup@.service: handle the connection on standard input.") { Hidden = true };
        command.SetAction((_, cancellation) => SetupSteps.ReportAsync(async () =>
        {
            using X509Certificate2 certificate = MachineStore.Certificate();
            using Socket connection = new(new SafeSocketHandle(0, ownsHandle: false));
            await SetupChannel.ServeAsync(connection, certificate, request => SetupServer.HandleAsync(request, cancellation), cancellation);
        }));
        return command;
    }

    private static Command Maintain()
    {
        Command command = new("maintain", "For quorate-refresh.service: fetch missed changes, and renew if due.") { Hidden = true };
        command.SetAction((_, cancellation) => SetupSteps.ReportAsync(async () =>
        {
            await HostsFile.RefreshAsync(MachineStore.Cluster(), cancellation);
            ServerPeers peers = new(cancellation);
            ClusterRecord? newest = (await peers.FetchAsync()).Newest;
            if (newest is null && MachineStore.Cluster().Secrets is not null)
            {
                // A server that was removed while it was down still has the passwords, and could become the primary database.
                await MachineCleanup.StopAsync(cancellation);
            }

            if ((await peers.StoreAsync(newest)).Secrets is not null && CertificateRenewal.IsDue())
            {
                await CertificateRenewal.RenewLocalAsync(cancellation);
            }

            await UpdateServerAsync(MachineStore.Cluster(), cancellation);
        }));
        return command;
    }
}
