using System.Text.Json.Nodes;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Moves the primary database off this server for planned work. Patroni promotes the standby.</summary>
internal sealed class PrimaryHandOver(LocalMachine machine)
{
    private const int PromotionPollsMax = 100;
    private const int StandbyPollsMax = 10;

    private static readonly TimeSpan PromotionPoll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan StandbyPoll = TimeSpan.FromMilliseconds(500);

    private readonly PatroniCluster _patroni = new(machine);

    /// <param name="avoided">Servers that must not get the primary.</param>
    /// <param name="isStopping">PostgreSQL stops next, also if it is a standby.</param>
    public Task MoveAsync(string[] avoided, bool isStopping = false) => HandOver.TryAsync("the primary database", machine, async limited =>
        await EngineUnit.Database.FindProcessAsync(limited) is not null
            && await new PrimaryHandOver(limited).TryAsync(avoided, isStopping));

    /// <summary>True if another server has become the primary.</summary>
    private async Task<bool> TryAsync(string[] avoided, bool isStopping)
    {
        JsonNode[] members = await _patroni.MembersAsync();
        JsonNode settings = await _patroni.CallAsync(HttpMethod.Get, "config");
        (PrimaryMove move, string? candidate) = PrimaryMoves.Decide(machine.Node, members, settings, avoided);
        await (move == PrimaryMove.None ? Task.CompletedTask : RequireElectionAsync());
        if (move == PrimaryMove.Switchover)
        {
            await EngineApi.RequestAsync(
                HttpMethod.Post, PatroniCluster.Url(machine.Node, "switchover"),
                    new() { ["leader"] = machine.Node, ["candidate"] = candidate }, machine);
        }
        else if (move == PrimaryMove.Stop)
        {
            await StopAsync();
            await AwaitPromotionAsync();
        }

        await (move == PrimaryMove.None && isStopping ? AwaitListingAsync() : Task.CompletedTask);
        return move != PrimaryMove.None;
    }

    /// <summary>Patroni lists members from its cache, and a standby whose etcd member does not work could not take over.</summary>
    private async Task RequireElectionAsync()
    {
        string[] peers = machine.Layout.PeersOf(EngineUnit.Etcd);
        bool[] works = await Task.WhenAll(peers.Select(peer => new EtcdCluster(peer, machine).WorksAsync()));
        if (peers.Where((_, index) => !works[index]).ToArray() is [_, ..] failed)
        {
            throw new SetupException($"etcd does not work on {string.Join(" and ", failed)}");
        }
    }

    /// <summary>Waits until a standby that has just begun to stream is listed as synchronous.</summary>
    /// <remarks>A stopping Patroni lets the primary drop it first, but only if it is listed. Commits wait for it before that.</remarks>
    private async Task AwaitListingAsync()
    {
        for (int poll = 0; poll < StandbyPollsMax && PrimaryMoves.RoleOf(machine.Node, await _patroni.MembersAsync()) == "replica"; poll++)
        {
            await machine.DelayAsync(StandbyPoll);
        }
    }

    private async Task StopAsync()
    {
        // The first checkpoint shortens that of the shutdown, during which nothing commits.
        await machine.RunAsync(
            DatabasePrograms.AsOwner(
                machine, $"{EngineFiles.ProgramsLink}/psql", "--no-psqlrc", $"--host={EngineFiles.SocketDirectory}",
                $"--port={Ports.Postgres}", "--command=CHECKPOINT"));
        await machine.RunAsync(
            DatabasePrograms.AsOwner(
                machine, $"{EngineFiles.ProgramsLink}/pg_ctl", "stop", "--pgdata", EngineUnit.Database.Directory, "--mode=fast"));
    }

    private async Task AwaitPromotionAsync()
    {
        for (int poll = 0; poll < PromotionPollsMax; poll++)
        {
            // A request that changes nothing still starts Patroni's next cycle.
            await _patroni.CallAsync(HttpMethod.Patch, "config", new() { ["quorate_wake"] = null });
            await machine.DelayAsync(PromotionPoll);
            if ((await _patroni.MembersAsync())
                .Any(member => PrimaryMoves.NameOf(member) != machine.Node && (string?)member["role"] == "leader"))
            {
                return;
            }
        }

        throw new SetupException("no standby has taken the leader key");
    }
}
