using System.CommandLine;
using System.Net;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Joining;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate join</c>.</summary>
internal static class JoinCommand
{
    public static Command Create()
    {
        Argument<string> argument = new("TOKEN") { Description = "From quorate init or quorate node token; - reads standard input." };
        Option<string?> node = new("--node") { Description = "This machine's node name. Default: its host name.", HelpName = "NAME" };
        Option<IPAddress?> address = SetupCommand.AddressOption();
        Option<bool> adopt = SetupCommand.AdoptOption();
        Option<bool> witness = new("--witness") { Description = "Only break ties between two servers. This machine runs no services." };
        Option<bool> server = new("--server") { Description = "Make this node the second server. This relocates services." };
        Option<bool> replace = new("--replace")
        {
            Description = "Take the place of the machine that had this node name. The node keeps its role and its configuration.",
        };
        Command command = new("join", "Add this machine to a cluster that quorate init created.")
        {
            argument, node, address, adopt, witness, server, replace,
        };
        command.Validators.Add(result =>
        {
            if (new[] { adopt, witness, server }.Count(result.GetValue) > 1)
            {
                result.AddError("--adopt, --witness and --server exclude each other");
            }

            if (result.GetValue(replace) && result.GetValue(server))
            {
                result.AddError("--replace keeps the role of the machine; omit --server");
            }
        });
        return SetupCommand.Define(command, async (parsed, steps, machine) =>
        {
            string text = parsed.GetRequiredValue(argument);
            JoinToken token = JoinToken.Parse(text == "-" ? await Console.In.ReadLineAsync(machine.Cancellation) ?? "" : text);
            JoinKind kind = parsed.GetValue(witness) ? JoinKind.Witness : parsed.GetValue(server) ? JoinKind.Server : JoinKind.Node;
            bool startsOver = parsed.GetValue(replace) && machine.Store.FindExclusion() is not null;
            string name = kind == JoinKind.Server ? machine.Node
                : parsed.GetValue(node) ?? (startsOver ? machine.State.Node : Environment.MachineName);
            Enrollment.RequireSameAddress(kind == JoinKind.Server || startsOver ? null : parsed.GetValue(address), machine);
            MachineRole role = !startsOver && machine.Store.FindCluster() is { } cluster
                && (kind != JoinKind.Server || cluster.IsServer(name))
                ? await Enrollment.ResumeJoinAsync(cluster, token, parsed.GetValue(node), kind, machine)
                : await Enrollment.JoinAsync(token, name, kind, parsed.GetValue(replace), parsed.GetValue(address), steps, machine);
            await (parsed.GetValue(adopt) ? Adoption.ApplyAsync(steps, machine) : Task.CompletedTask);
            await new MachineSetup(role, steps, machine).RunAsync(isJoining: true);
            steps.Result["node"] = role.Node;
        });
    }
}
