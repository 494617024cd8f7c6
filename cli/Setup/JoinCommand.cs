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
        Command command = new("join", "Add this machine to a cluster that quorate init created.") { argument, node, adopt };
        return SetupSteps.Define(command, async (parsed, steps, cancellation) =>
        {
            string text = parsed.GetRequiredValue(argument);
            JoinToken token = JoinToken.Parse(text == "-" ? await Console.In.ReadLineAsync(cancellation) ?? "" : text);
            MachineRole role = MachineStore.FindCluster() is { } cluster
                ? await ResumeAsync(cluster, token, parsed.GetValue(node), cancellation)
                : await BeginAsync(token, parsed.GetValue(node) ?? Environment.MachineName, parsed.GetValue(adopt), steps, cancellation);
            await (parsed.GetValue(adopt) ? AdoptOption.ApplyAsync(steps) : Task.CompletedTask);
            await new MachineSetup(role.Node, role, steps, cancellation).RunAsync(isJoining: true);
            steps.Result["node"] = role.Node;
        });
    }

    /// <summary>An admitted machine has its own credentials, so the token may have expired.</summary>
    private static async Task<MachineRole> ResumeAsync(ClusterRecord cluster, JoinToken token, string? node, CancellationToken cancellation)
    {
        string self = MachineStore.State().Node;
        bool isSameJoin = cluster.IsServer(token.Server) && cluster.Get(self).Sponsor is not null
            && ClusterRecord.MatchHost([self], node ?? self) == self
            && (await new ServerPeers(cancellation).SendAsync(token.Server, SetupRequest.Fetch)).Cluster is not null;
        return isSameJoin ? MachineRole.Of(cluster, self) : throw new SetupException(
            $"this machine was set up as {self} of cluster {cluster.Name}. To start over, run: quorate node remove {self}");
    }

    private static async Task<MachineRole> BeginAsync(
        JoinToken token, string node, bool adopts, SetupSteps steps, CancellationToken cancellation)
    {
        string secret = MachineStore.FindState()?.Secret ?? AccessToken.NewSecret();
        Task<SetupResponse> SendAsync(string action, string name) => SetupChannel.SendAsync(
            new(token.Server, Ports.Setup), SetupChannel.Trusting(token), new(action, name, secret) { Token = $"{token}" }, cancellation);

        SetupResponse offer = await SendAsync(SetupRequest.Check, node);
        MachineRole role = offer.Role ?? throw new SetupException($"{token.Server} assigned no role");
        Preflight.Require(
        [
            (offer.Time - DateTimeOffset.UtcNow)?.Duration() > Certificates.ClockSkewMax
                ? $"the clock of {token.Server} shows {offer.Time:u}, so certificates would be invalid; synchronize the clocks" : null,
            adopts && !offer.CanAdopt ? $"{token.Server} runs a release that cannot adopt services; upgrade the servers first" : null,
            .. await Preflight.CheckAsync(role, cancellation),
            .. await Task.WhenAll(role.ServerPorts.Select(port => NetworkChecks.CheckPortAsync(token.Server, port, false, cancellation))),
        ]);
        await steps.RunAsync($"register {role.Node} with {token.Server} as a {(role.IsServer ? "server and node" : "node")}", async () =>
        {
            MachineStore.Save(MachineStore.NewState(role.Node, secret));
            ClusterRecord cluster =
                await Retry.GetAsync(token.Server, async () => (await SendAsync(SetupRequest.Join, role.Node)).Cluster, cancellation);
            await MachineStore.UpdateAsync(() => Task.FromResult(cluster), cancellation);
            // A concurrent join can have taken the last server's place.
            role = MachineRole.Of(cluster, role.Node);
        });
        return role;
    }
}
