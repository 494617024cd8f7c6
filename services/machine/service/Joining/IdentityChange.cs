namespace Quorate.Machine.Service.Joining;

/// <summary>Takes an upgraded cluster through the <see cref="IdentitySteps"/>, as a part of each machine's refresh.</summary>
internal static class IdentityChange
{
    /// <summary>A failure is only logged, because the next refresh tries again.</summary>
    public static async Task TakePartAsync(LocalMachine machine)
    {
        if (machine.Cluster.Identities == IdentityStep.Enforced || !machine.State.IsComplete || !await Daemons.AreRestartedAsync(machine))
        {
            return;
        }

        try
        {
            await (machine.Cluster.IsServer(machine.Node) ? AdvanceAsync(confirmed: null, machine) : ConfirmAsync(machine));
        }
        catch (SetupException failure)
        {
            machine.Host.Log(LogEvent.Progress, $"  the machines keep their credentials of release 0.5.0 for now: {failure.Message}");
        }
    }

    /// <summary>On a server: makes every step that is due.</summary>
    /// <param name="confirmed">A node that has written its limited credentials.</param>
    public static async Task AdvanceAsync(string? confirmed, LocalMachine machine)
    {
        ClusterRecord cluster = await machine.Peers.ChangeAsync(newest => IdentitySteps.Confirm(newest, confirmed ?? ""));
        while (IdentitySteps.Advance(cluster, cluster.Revision) != cluster && await AreAllReadyAsync(cluster, machine))
        {
            long revision = cluster.Revision;
            cluster = await machine.Peers.ChangeAsync(newest => IdentitySteps.Advance(newest, revision));
        }
    }

    /// <summary>The first request can cause the offer, which the second then confirms.</summary>
    private static async Task ConfirmAsync(LocalMachine machine)
    {
        for (IdentityStep? sent = null; machine.Cluster.Identities is var step && step != sent && step != IdentityStep.Enforced; sent = step)
        {
            await machine.Peers.SendToAnyAsync(SetupRequest.ConfirmIdentity, request => request with { Identities = step });
            await machine.Peers.RefreshAsync();
        }
    }

    /// <summary>A server that missed a step would show the witness a secret that it no longer accepts.</summary>
    private static async Task<bool> AreAllReadyAsync(ClusterRecord cluster, LocalMachine machine)
    {
        SetupResponse?[] responses = await Task.WhenAll(cluster.WithWitness(cluster.JoinedServers())
            .Select(replica => machine.Peers.SendAsync(replica, SetupRequest.CheckRestart).OrNullAsync()));
        return responses.All(response => response is { IsRestarted: true } && response.Revision == cluster.Revision);
    }
}
