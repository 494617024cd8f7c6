using System.CommandLine;
using System.Net;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate init</c>.</summary>
internal static class InitCommand
{
    public static Command Create()
    {
        InitOptions options = new();
        Command command = new("init", "Create a cluster on this machine, and print the command that joins the others.");
        Option<bool> adopt = SetupCommand.AdoptOption();
        Option<IPAddress?> address = SetupCommand.AddressOption();
        Array.ForEach([.. options.All, address, adopt], command.Options.Add);
        return SetupCommand.Define(command, async (parsed, steps, machine) =>
        {
            Enrollment.RequireSameAddress(parsed.GetValue(address), machine);
            (ClusterRecord cluster, string? configuration) =
                machine.Store.FindCluster() is { } known ? (known, (string?)null) : options.Plan(parsed);
            MachineRole role = configuration is null ? Enrollment.ResumeInit(cluster, options.Digest(parsed), machine)
                : await Enrollment.InitAsync(cluster, configuration, options.Digest(parsed), parsed.GetValue(address), steps, machine);
            await (parsed.GetValue(adopt) ? Adoption.ApplyAsync(steps, machine) : Task.CompletedTask);
            await new MachineSetup(role, steps, machine).RunAsync(isJoining: false);
            steps.Result["node"] = role.Node;
            if (!steps.IsDryRun)
            {
                PrintJoin(parsed.GetValue(adopt), steps, machine);
                if (LayoutChange.Advice(machine.Cluster, machine.Host.Read(MachinePaths.ClusterConf)) is { } advice)
                {
                    Console.WriteLine($"\n{advice}");
                }
            }
        });
    }

    public static void PrintJoin(bool adopts, SetupSteps steps, LocalMachine machine)
    {
        string token = Enrollment.IssueToken(NodeCommand.TokenSecondsDefault, machine).ToString();
        steps.Result["token"] = token;
        Console.WriteLine($"\nWithin {NodeCommand.TokenSecondsDefault / 60} minutes, run on each other machine:\n");
        string join = adopts ? "quorate join --adopt" : "quorate join";
        Console.WriteLine($"  {join} {token}{(machine.State is { Address: null } or { IsAddressFound: true } ? "" : " --address IP")}");
    }
}
