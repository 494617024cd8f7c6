using System.Diagnostics;
using Quorate.Rmtab.Core.Succession;
using Quorate.Rmtab.Core.Tables;
using Quorate.Rmtab.Service.MountPoints;
using Quorate.Rmtab.Service.Tables;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Support;
using Xunit.Abstractions;

namespace Quorate.Tests.Integration.Rmtab;

/// <summary>
/// The original lost what <c>rpc.mountd</c> wrote between its reading and its writing of the table. Here clients come and go, the copies of their two
/// directories follow, and a third mount point is taken over again and again, which rewrites the table each time.
/// </summary>
/// <remarks>Source: rgmanager.md 7.3, the known race.</remarks>
[Trait("Level", "2")]
public sealed class When_mountd_and_we_write_at_once(ITestOutputHelper output)
{
    private const int RoundsMax = 60;

    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(LongRun.IsOn ? 60 : 10);
    private static readonly int CallsMin = LongRun.IsOn ? 10_000 : 500;

    /// <summary>So many calls may take longer on a machine that is busy with much else.</summary>
    private static readonly TimeSpan DurationMax = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Round = TimeSpan.FromMilliseconds(500);

    [MountdFact]
    public async Task Nobody_is_lost_and_nobody_comes_back()
    {
        int seed = Environment.ProcessId;
        await using MountDaemon daemon = await MountDaemon.StartAsync("home", "mail", "moving");
        SystemTable table = new(daemon.Table);
        BusyClients clients = new(daemon, seed);
        Mover mover = new(table, daemon.Export("moving"));
        FollowingCopy[] copies = [new(table, daemon.Export("home")), new(table, daemon.Export("mail"))];
        using MountClient staying = await daemon.ConnectAsync(FollowingCopy.Staying);
        using MountClient leaving = await daemon.ConnectAsync(FollowingCopy.Leaving);
        foreach (FollowingCopy copy in copies)
        {
            copy.Begin(staying, leaving);
        }

        await WriteAtOnceAsync(clients, mover, copies, Duration, CallsMin);

        output.WriteLine($"seed {seed}: {clients.Calls} mounts and unmounts, {mover.Moves} takeovers, {copies.Sum(copy => copy.Looks)} looks");
        Assert.Empty(mover.Raised);
        Assert.True(mover.Moves > 10 && copies.All(copy => copy.Looks > 10), "hardly anything happened");
        ClientTable mounted = copies.Aggregate(clients.Mounted, (all, copy) => all.Merge(copy.AlwaysMounted));
        Assert.Equal(mounted.Merge(mover.Clients), TableOf(daemon));
        foreach (FollowingCopy copy in copies)
        {
            copy.Look(); // as before an unmount
            Assert.Empty(copy.Findings);
            Assert.Equal(mounted.Below(copy.Directory), copy.Clients);
        }
    }

    /// <summary>What the test above rests on: without a common lock the same work loses clients, or brings them back, within seconds.</summary>
    [MountdFact]
    public async Task Without_a_common_lock_the_table_soon_is_wrong()
    {
        await using MountDaemon daemon = await MountDaemon.StartAsync(hasOwnLock: true, "home", "mail", "moving");
        BusyClients clients = new(daemon, seed: 1);
        Mover mover = new(new SystemTable(daemon.Table), daemon.Export("moving"));
        using (CancellationTokenSource end = new(Round))
        {
            await clients.WorkAsync(end.Token);
        }

        // Alone rpc.mountd is right with its own lock, too.
        Assert.Equal(clients.Mounted, TableOf(daemon));

        int rounds = 0;
        bool isWrong = false;
        while (!isWrong && rounds++ < RoundsMax)
        {
            await WriteAtOnceAsync(clients, mover, [], Round, callsMin: 0);
            isWrong = !TableOf(daemon).Equals(clients.Mounted.Merge(mover.Clients));
        }

        output.WriteLine($"{rounds} rounds, {clients.Calls} mounts and unmounts, {mover.Moves} takeovers");
        Assert.True(isWrong, "nothing was lost: the test cannot notice a missing lock");
    }

    /// <summary>Returns when the time is up and enough calls were answered, and nobody writes any more.</summary>
    private static async Task WriteAtOnceAsync(BusyClients clients, Mover mover, FollowingCopy[] copies, TimeSpan duration, int callsMin)
    {
        using CancellationTokenSource end = new();
        Task[] work =
        [
            clients.WorkAsync(end.Token),
            Task.Run(() => mover.Work(end.Token)),
            .. copies.Select(copy => Task.Run(() => copy.FollowAsync(end.Token))),
        ];
        long begun = Stopwatch.GetTimestamp();
        try
        {
            await Eventually.HoldsAsync(
                () => $"{callsMin} mounts and unmounts are answered; {clients.Calls} were",
                () => work.Any(part => part.IsFaulted) || (Stopwatch.GetElapsedTime(begun) >= duration && clients.Calls >= callsMin),
                DurationMax);
        }
        finally
        {
            await end.CancelAsync();
            await Task.WhenAll(work);
        }
    }

    private static ClientTable TableOf(MountDaemon daemon) => TableText.Parse(File.ReadAllText(daemon.Table)).Table;

    /// <summary>Takes a mount point over, each time with other clients, of which the newest count alone.</summary>
    private sealed class Mover(SystemTable table, string directory)
    {
        private readonly MountPoint _place = new(table, directory);
        private readonly List<RaisedMessage> _raised = [];
        private TableStamp? _leftBehind;

        public ClientTable Clients { get; private set; } = ClientTable.Empty;

        public int Moves { get; private set; }

        public IReadOnlyList<RaisedMessage> Raised => _raised;

        public void Work(CancellationToken end)
        {
            while (!end.IsCancellationRequested)
            {
                // Since the last time another node had it, and told of one client.
                long epoch = 2L * ++Moves;
                Clients = new ClientTable([KeyValuePair.Create(new ClientKey($"10.0.0.{Moves % 200}", _place.Path), (uint)Moves)]);
                KeepingResult result = _place.Initialize(new Inheritance(new StampedTable(Clients, new TableStamp(epoch - 1, 1)), _leftBehind, epoch));
                _leftBehind = result.State.Stamp;
                _raised.AddRange(result.Raised);
            }
        }
    }
}
