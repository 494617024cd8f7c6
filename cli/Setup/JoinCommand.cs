using System.CommandLine;
using Quorate.Hosting.Access;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate join</c>.</summary>
internal static class JoinCommand
{
    public static Command Create()
    {
        Argument<string> argument = new("TOKEN") { Description = "From quorate init or quorate node token; - reads standard input." };
        Option<string?> node = new("--node") { Description = "This machine's node name. Default: its host name.", HelpName = "NAME" };
        Option<bool> adopt = AdoptOption.Create();
        Option<bool> witness = new("--witness") { Description = "Only break ties between two servers. This machine runs no services." };
        Option<bool> server = new("--server") { Description = "Make this node the second server. This relocates services." };
        Command command = new("join", "Add this machine to a cluster that quorate init created.")
        {
            argument, node, adopt, witness, server,
        };
        command.Validators.Add(result =>
        {
            if (new[] { adopt, witness, server }.Count(result.GetValue) > 1)
            {
                result.AddError("--adopt, --witness and --server exclude each other");
            }
        });
        return SetupSteps.Define(command, async (parsed, steps, cancellation) =>
        {
            string text = parsed.GetRequiredValue(argument);
            JoinToken token = JoinToken.Parse(text == "-" ? await Console.In.ReadLineAsync(cancellation) ?? "" : text);
            JoinKind kind = parsed.GetValue(witness) ? JoinKind.Witness : parsed.GetValue(server) ? JoinKind.Server : JoinKind.Node;
            string name = kind == JoinKind.Server ? MachineStore.State().Node : parsed.GetValue(node) ?? Environment.MachineName;
            MachineRole role = MachineStore.FindCluster() is { } cluster && (kind != JoinKind.Server || cluster.IsServer(name))
                ? await ResumeAsync(cluster, token, parsed.GetValue(node), kind, cancellation)
                : await BeginAsync(token, name, kind, parsed.GetValue(adopt), steps, cancellation);
            await (parsed.GetValue(adopt) ? AdoptOption.ApplyAsync(steps) : Task.CompletedTask);
            await new MachineSetup(role.Node, role, steps, cancellation).RunAsync(isJoining: true);
            steps.Result["node"] = role.Node;
        });
    }

    /// <summary>An admitted machine has its own credentials, so the token may have expired.</summary>
    private static async Task<MachineRole> ResumeAsync(
        ClusterRecord cluster, JoinToken token, string? node, JoinKind kind, CancellationToken cancellation)
    {
        string self = MachineStore.State().Node;
        bool isSameJoin = cluster.IsServer(token.Server) && cluster.Get(self).Sponsor is not null
            && ClusterRecord.MatchHost([self], node ?? self) == self && (kind == JoinKind.Witness) == (cluster.Witness == self)
            && (await new ServerPeers(cancellation).SendAsync(token.Server, SetupRequest.Fetch)).Cluster is not null;
        return isSameJoin ? MachineRole.Of(cluster, self) : throw new SetupException(
            $"this machine was set up as {self} of cluster {cluster.Name}. To start over, run: quorate node remove {self}");
    }

    private static async Task<MachineRole> BeginAsync(
        JoinToken token, string node, JoinKind kind, bool adopts, SetupSteps steps, CancellationToken cancellation)
    {
        string secret = MachineStore.FindState()?.Secret ?? AccessToken.NewSecret();
        Task<SetupResponse> SendAsync(string action, string name) => SetupChannel.SendAsync(
            new(token.Server, Ports.Setup), SetupChannel.Trusting(token), new(action, name, secret) { Token = $"{token}", Kind = kind },
            cancellation);

        SetupResponse offer = await SendAsync(SetupRequest.Check, node);
        MachineRole role = offer.Role ?? throw new SetupException($"{token.Server} assigned no role");
        Preflight.Require(
        [
            (offer.Time - DateTimeOffset.UtcNow)?.Duration() > Certificates.ClockSkewMax
                ? $"the clock of {token.Server} shows {offer.Time:u}, so certificates would be invalid; synchronize the clocks" : null,
            adopts && !offer.CanAdopt ? $"{token.Server} runs a release that cannot adopt services; upgrade the servers first" : null,
            kind != JoinKind.Node && !offer.KnowsPairs ? $"{token.Server} runs a release without this layout; upgrade it first" : null,
            .. await Preflight.CheckAsync(role, cancellation, isNode: kind == JoinKind.Server),
            .. await Task.WhenAll(role.ServerPorts.Select(port => NetworkChecks.CheckPortAsync(token.Server, port, false, cancellation))),
        ]);
        string duty = role.IsWitness ? "witness" : role.IsServer ? "server and node" : "node";
        await steps.RunAsync($"register {role.Node} with {token.Server} as a {duty}", async () =>
        {
            MachineStore.Save(MachineStore.NewState(role.Node, secret) with { WasNode = kind == JoinKind.Server });
            ClusterRecord cluster =
                await Retry.GetAsync(token.Server, async () => (await SendAsync(SetupRequest.Join, role.Node)).Cluster, cancellation);
            await MachineStore.UpdateAsync(() => Task.FromResult(cluster), cancellation);
            // A concurrent join can have taken the last server's place.
            role = MachineRole.Of(cluster, role.Node);
        });
        return role;
    }
}
