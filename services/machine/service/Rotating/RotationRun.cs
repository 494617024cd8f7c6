using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;

namespace Quorate.Machine.Service.Rotating;

/// <summary><c>quorate rotate</c>. The setup service does the work, so that an interruption of the command cuts no step short.</summary>
internal sealed class RotationRun(SetupSteps steps, LocalMachine machine)
{
    private static readonly TimeSpan FollowTimeMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan FollowPause = TimeSpan.FromSeconds(3);

    public static Task AdvanceAsync(RotationStep from, LocalMachine machine) => machine.Peers.ChangeAsync(newest =>
        SecretRotation.Advance(newest, from, AccessToken.NewSecret(), Certificates.CreateAuthority(machine.Host.Time.GetUtcNow())));

    /// <param name="onlyPrepares">Ends when the servers trust both authorities.</param>
    public async Task RunAsync(bool onlyPrepares)
    {
        ClusterRecord cluster = steps.IsDryRun ? machine.Cluster : await machine.Peers.RefreshAsync();
        if (!cluster.IsServer(machine.Node))
        {
            SetupException.ThrowIfAny([cluster.Rotation == RotationStep.None ? "no rotation is in progress; begin it on a server" : null]);
            await steps.RunAsync("take part until the rotation ends", FollowAsync);
            return;
        }

        string[] servers = cluster.WithWitness(cluster.JoinedServers());
        SetupException.ThrowIfAny(await Task.WhenAll(servers.Select(FindObstacleAsync)));
        RotationStep last = onlyPrepares ? RotationStep.Trust : RotationStep.Revoke;
        for (RotationStep step = cluster.Rotation == RotationStep.None ? RotationStep.Trust : cluster.Rotation; step <= last; step++)
        {
            await (machine.Cluster.Rotation < step ? EndAsync(step - 1) : Task.CompletedTask);
            foreach (string server in steps.IsDryRun ? servers : servers.Intersect(SecretRotation.Pending(machine.Cluster)))
            {
                await steps.RunAsync($"{Describe(step)} on {server}", () =>
                    Retry.DoAsync(server, () => machine.Peers.SendAsync(server, SetupRequest.ApplyRotation), machine));
            }
        }

        await (onlyPrepares ? Task.CompletedTask : EndAsync(RotationStep.Revoke));
        if (!steps.IsDryRun)
        {
            machine.Host.Log(LogEvent.Progress, onlyPrepares
                ? $"{MachinePaths.AuthorityFile} has both authorities. Give it to your clients, and then run: quorate rotate"
                : $"All secrets are new. Give your clients {MachinePaths.AuthorityFile} and any new passwords, and make a new backup.");
        }
    }

    private static string Describe(RotationStep step) => step switch
    {
        RotationStep.Trust => "trust the new authority, and restart the engines",
        RotationStep.Switch => "use the new certificates, passwords and tokens",
        _ => "refuse the old secrets, and restart the engines",
    };

    private async Task<string?> FindObstacleAsync(string server) => await machine.Peers.TrySendAsync(server, SetupRequest.Fetch) switch
    {
        null => $"{server} does not respond; start it, replace it, or run: quorate node remove {server}",
        { KnowsProxies: false } => $"RabbitMQ on {server} has no key of its own; run there: quorate node refresh --restart",
        _ => null,
    };

    private Task EndAsync(RotationStep step) => steps.IsDryRun ? Task.CompletedTask : Retry.UntilAsync("the other machines", async () =>
    {
        await machine.Peers.SendAsync(machine.Node, SetupRequest.AdvanceRotation, step);
        return machine.Cluster.Rotation != step ? true
            : throw new IOException($"run quorate rotate also on {string.Join(", ", SecretRotation.Pending(machine.Cluster))}");
    }, machine, pause: FollowPause);

    /// <summary>A machine that is not a server accepts no requests, so it asks for each step.</summary>
    private Task FollowAsync() => Retry.UntilAsync("the servers", async () =>
    {
        await new RotationPart(machine).ApplyAsync();
        return machine.Cluster.Rotation is RotationStep.Revoke or RotationStep.None;
    }, machine, FollowTimeMax, FollowPause);
}
