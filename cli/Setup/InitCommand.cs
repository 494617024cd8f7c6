using System.CommandLine;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate init</c>.</summary>
internal static class InitCommand
{
    public static Command Create()
    {
        InitOptions options = new();
        Command command = new("init", "Create a cluster on this machine, and print the command that joins the others.");
        foreach (Option option in options.All)
        {
            command.Options.Add(option);
        }

        Option<bool> adopt = AdoptOption.Create();
        command.Options.Add(adopt);
        return SetupSteps.Define(command, async (parsed, steps, cancellation) =>
        {
            MachineRole role = MachineStore.FindCluster() is { } cluster
                ? Resume(cluster, options.Digest(parsed))
                : await BeginAsync(options, parsed, steps, cancellation);
            await (parsed.GetValue(adopt) ? AdoptOption.ApplyAsync(steps) : Task.CompletedTask);
            await new MachineSetup(role.Node, role, steps, cancellation).RunAsync(isJoining: false);
            steps.Result["node"] = role.Node;
            if (!steps.IsDryRun)
            {
                string token = NodeCommand.IssueToken(NodeCommand.TokenSecondsDefault).ToString();
                steps.Result["token"] = token;
                Console.WriteLine($"\nWithin {NodeCommand.TokenSecondsDefault / 60} minutes, run on each other machine:\n");
                string join = parsed.GetValue(adopt) ? "quorate join --adopt" : "quorate join";
                Console.WriteLine($"  {join} {token}");
                if (LayoutChange.Advice(MachineStore.Cluster(), MachineStore.ReadOrEmpty(MachineStore.ClusterConf)) is { } advice)
                {
                    Console.WriteLine($"\n{advice}");
                }
            }
        });
    }

    private static MachineRole Resume(ClusterRecord cluster, string? digest)
    {
        MachineState machine = MachineStore.State();
        return cluster.Get(machine.Node).Sponsor is null && (digest is null || digest == machine.OptionsDigest)
            ? MachineRole.Of(cluster, machine.Node)
            : throw new SetupException($"this machine belongs to cluster {cluster.Name}, set up by a different command. "
                + $"Repeat that command, or start over with: quorate node remove {machine.Node}");
    }

    private static async Task<MachineRole> BeginAsync(
        InitOptions options, ParseResult parsed, SetupSteps steps, CancellationToken cancellation)
    {
        (ClusterRecord cluster, string configuration) = options.Plan(parsed);
        Member self = cluster.Members[0];
        Secrets secrets = cluster.RequireSecrets();
        MachineRole role = MachineRole.Of(cluster, self.Name);
        Preflight.Require(
        [
            .. await Preflight.CheckAsync(role, cancellation),
            secrets.Database is null ? null
                : await ExistingEngines.CheckDatabaseAsync(secrets.Database, cluster.Servers.Count, cancellation),
            cluster.Broker is null ? null : await ExistingEngines.CheckBrokerAsync(
                cluster.Broker, BrokerAccounts.VirtualHost(cluster), secrets.Management, cancellation),
        ]);
        if (role.RunsDatabase)
        {
            cluster = cluster with { PostgresVersion = (await PatroniCluster.FindProgramsAsync(null, cancellation))?.Version };
        }

        await steps.RunAsync($"create cluster {cluster.Name} with the control plane on {string.Join(", ", cluster.Servers)}", async () =>
        {
            MachineStore.Save(MachineStore.NewState(self.Name, self.Secret) with { OptionsDigest = options.Digest(parsed) });
            await MachineStore.WriteClusterConfAsync(configuration, cancellation);
            await MachineStore.UpdateAsync(() => Task.FromResult(cluster), cancellation);
        });
        return role;
    }
}
