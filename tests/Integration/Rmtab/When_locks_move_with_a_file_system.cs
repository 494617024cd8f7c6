using System.Collections.Immutable;
using System.Net;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Files;
using Quorate.Rmtab.Service.Locks;
using Quorate.Rmtab.Service.MountPoints;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Rmtab;

/// <summary>Source: rgmanager.md 7.5 and 7.6; environment.md 4b.</summary>
public sealed class When_locks_move_with_a_file_system : IDisposable
{
    // As rpc.statd writes it; the client is this machine.
    private const string Record = "0100007f 000186b5 00000003 00000010 000102030405060708090a0b0c0d0e0f 127.0.0.1 n1\n";

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("quorate-locks.");

    public When_locks_move_with_a_file_system() => Directory.CreateDirectory(Path.Combine(MountPoint, ".clumanager"));

    private string MountPoint => Path.Combine(_root.FullName, "old mail");

    private string Travelling => Path.Combine(MountPoint, ".clumanager", "statd");

    private string State => Path.Combine(_root.FullName, "nfs");

    /// <summary>Neither file about the grace period is there, as on a machine whose kernel serves no NFS.</summary>
    private LockSettings Settings => new()
    {
        StateDirectory = State,
        UnlockFile = Path.Combine(_root.FullName, "unlock"),
        LockdGraceFile = Path.Combine(_root.FullName, "lockd"),
        NfsdGraceFile = Path.Combine(_root.FullName, "nfsd"),
    };

    private LockSettings SettingsOfNext => Settings with { StateDirectory = Path.Combine(_root.FullName, "next") };

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public void The_kernel_is_told_to_release_them()
    {
        File.WriteAllText(Settings.UnlockFile, "");

        ImmutableArray<RaisedMessage> raised = new LockRecovery(Settings).Release("/srv/old mail");

        Assert.Empty(raised);
        Assert.Equal("/srv/old\\040mail\n", File.ReadAllText(Settings.UnlockFile));
    }

    [Fact, Trait("Message", "72"), Trait("Message", "73")]
    public void A_kernel_that_serves_no_NFS_is_told_of()
    {
        Assert.Equal(
            ["#72: clunfsops: NFS syscall unlock_filesystem failed: No such file or directory.", "#73: clunfsops: Kernel may not have NFS failover enhancements."],
            Texts(new LockRecovery(Settings).Release(MountPoint)));
        Assert.False(File.Exists(Settings.UnlockFile));
    }

    /// <summary>With no more rights than the shipped unit has: where one is missing, <c>sm-notify</c> fails in the background, and nobody hears of it.</summary>
    [MountdFact]
    public async Task Clients_are_told_to_reclaim_them_from_the_next_owner()
    {
        await using MountDaemon next = await MountDaemon.StartAsync("home");
        await Eventually.HoldsAsync(() => $"rpc.statd waits: {next.Log}", () => next.Log.Contains("Waiting for client connections", StringComparison.Ordinal));
        HoldLock(stateNumber: 7);

        ImmutableArray<RaisedMessage> kept = new LockRecovery(Settings).Begin(MountPoint).Keep();
        LockRecovery recovery = new(Settings with { StateDirectory = next.State, NotifyProgram = next.ProgramInside("sm-notify", RightsOfUnit()) });
        LockNotice notice = recovery.Begin(MountPoint).TakeOver();
        ImmutableArray<RaisedMessage> told = await recovery.NotifyAsync(notice, [IPAddress.Loopback], CancellationToken.None);

        Assert.Empty(Texts([.. kept, .. notice.Problems, .. told]));
        await Eventually.HoldsAsync(() => $"the client hears of it: {next.Log}", () => next.Log.Contains("Received SM_NOTIFY from localhost, state: 9", StringComparison.Ordinal));
        Assert.Equal(Record, File.ReadAllText(Path.Combine(next.State, "sm", "127.0.0.1")));
        Assert.Equal([9, 0, 0, 0], File.ReadAllBytes(Path.Combine(next.State, "state")));
    }

    [Theory, Trait("Message", "72")]
    [InlineData(null, "No such file or directory")]
    [InlineData("exit 1", "exit status 1, possibly because the address has no host name")]
    [InlineData("echo 'no such place' >&2; exit 1", "exit status 1: no such place")]
    [InlineData("exec sleep 1000", "timed out after 0.5 s")]
    public async Task A_client_that_is_not_told_is_told_of(string? program, string error)
    {
        HoldLock(stateNumber: 7);
        LockSettings settings = Settings with { NotifyProgram = Path.Combine(_root.FullName, "notify"), NotifyTimeMax = TimeSpan.FromSeconds(program?.Contains("sleep", StringComparison.Ordinal) == true ? 0.5 : 20) };
        if (program is not null)
        {
            AgentFile.Write(settings.NotifyProgram, $"#!/bin/sh\n{program}\n");
        }

        LockRecovery recovery = new(settings);
        recovery.Begin(MountPoint).Keep();
        ImmutableArray<RaisedMessage> raised = await recovery.NotifyAsync(recovery.Begin(MountPoint).TakeOver(), [IPAddress.Loopback], CancellationToken.None);

        Assert.Equal([$"#72: clunfsops: NFS syscall sm-notify 127.0.0.1 failed: {error}; clients do not reclaim their locks."], Texts(raised));
    }

    [Fact, Trait("Message", "72")]
    public async Task Nor_can_anybody_be_told_without_an_address()
    {
        HoldLock(stateNumber: 7);
        LockRecovery recovery = new(Settings);
        recovery.Begin(MountPoint).Keep();

        ImmutableArray<RaisedMessage> raised = await recovery.NotifyAsync(recovery.Begin(MountPoint).TakeOver(), [], CancellationToken.None);

        Assert.Equal([
            "#72: clunfsops: NFS syscall sm-notify failed: the service has no address to send notifications from; "
            + "clients do not reclaim their locks."], Texts(raised));
    }

    /// <summary>
    /// The kernel takes reclaims while <c>lockd</c> or <c>nfsd</c> is in its grace period. Clients that are told later are refused, and give up what they had.
    /// </summary>
    [Theory, Trait("Message", "72")]
    [InlineData("N", "N", true)]
    [InlineData("N", "Y", true)]
    [InlineData("Y", "N", true)]
    [InlineData("Y", "Y", false)]
    public async Task Nobody_is_told_to_reclaim_them_from_a_server_that_refuses(string lockd, string nfsd, bool isTold)
    {
        const string Refusal = "the NFS server of this node is past its grace period and refuses reclaims; clients do not reclaim their locks";
        HoldLock(stateNumber: 7);
        string told = Path.Combine(_root.FullName, "told");
        LockSettings settings = Settings with { NotifyProgram = Path.Combine(_root.FullName, "notify") };
        AgentFile.Write(settings.NotifyProgram, $"#!/bin/sh\n: > {told}\n");
        File.WriteAllText(settings.LockdGraceFile, $"{lockd}\n\0"); // as the kernel writes it
        File.WriteAllText(settings.NfsdGraceFile, $"{nfsd}\n");

        ImmutableArray<RaisedMessage> raised = await TakeOverAsync(settings, IPAddress.Loopback, IPAddress.IPv6Loopback);

        Assert.Equal(isTold ? "" : $"#72: clunfsops: NFS syscall sm-notify failed: {Refusal}.", string.Concat(Texts(raised)));
        Assert.Equal(isTold, File.Exists(told));
    }

    /// <summary>statd is no superuser, and could have one write or move files wherever it likes.</summary>
    [Theory, Trait("Message", "72")]
    [InlineData("sm")]
    [InlineData("sm.bak")]
    public async Task A_link_that_statd_laid_where_its_clients_are_told_leads_nowhere(string link)
    {
        HoldLock(stateNumber: 7);
        string elsewhere = Directory.CreateDirectory(Path.Combine(_root.FullName, "elsewhere")).FullName;
        string place = Directory.CreateDirectory(Path.Combine(State, "takeover", "127.0.0.1")).FullName;
        Directory.CreateSymbolicLink(Path.Combine(place, link), elsewhere);

        ImmutableArray<RaisedMessage> raised = await TakeOverAsync(Settings, IPAddress.Loopback);

        Assert.Equal(["#72: clunfsops: NFS syscall list of lock holders failed: Not a directory; clients do not reclaim their locks."], Texts(raised));
        Assert.Empty(Directory.GetFileSystemEntries(elsewhere));
    }

    /// <summary>Red Hat gives it the directory around its records as well.</summary>
    [Fact, Trait("Message", "72")]
    public void Nor_does_one_that_it_laid_in_place_of_its_own_records()
    {
        HoldLock(stateNumber: 7);
        new LockRecovery(Settings).Begin(MountPoint).Keep();
        string elsewhere = Directory.CreateDirectory(Path.Combine(_root.FullName, "elsewhere")).FullName;
        Directory.CreateDirectory(SettingsOfNext.StateDirectory);
        Directory.CreateSymbolicLink(Path.Combine(SettingsOfNext.StateDirectory, "sm"), elsewhere);

        LockNotice notice = new LockRecovery(SettingsOfNext).Begin(MountPoint).TakeOver();

        Assert.Equal(["#72: clunfsops: NFS syscall takeover of lock holders failed: Not a directory; clients do not reclaim their locks."], Texts(notice.Problems));
        Assert.Empty(Directory.GetFileSystemEntries(elsewhere));
    }

    /// <summary><c>sm-notify</c> is still a superuser when it moves records from one to the other. An earlier version had given away the directory around them.</summary>
    [Fact]
    public async Task It_can_lay_none_there_while_they_are_told()
    {
        HoldLock(stateNumber: 7);
        string place = Directory.CreateDirectory(Path.Combine(State, "takeover", "127.0.0.1")).FullName;
        await ServerProcess.RunAsync("chown", "4711", Path.Combine(State, "sm"), place);

        ImmutableArray<RaisedMessage> raised = await TakeOverAsync(Settings with { NotifyProgram = "/bin/true" }, IPAddress.Loopback);

        Assert.Empty(Texts(raised));
        string[] directories = [place, Path.Combine(place, "sm"), Path.Combine(place, "sm.bak")];
        Assert.Equal([0u, 4711u, 4711u], directories.Select(directory => FileStatus.Of(directory)!.Value.Owner)); // they are there
    }

    [Fact]
    public async Task Where_nobody_held_locks_nothing_is_done()
    {
        LockRecovery recovery = new(Settings);

        LockNotice notice = recovery.Begin(MountPoint).TakeOver();

        Assert.Empty(Texts([.. notice.Problems, .. await recovery.NotifyAsync(notice, [IPAddress.Loopback], CancellationToken.None)]));
        Assert.False(Directory.Exists(State));
    }

    [Fact, Trait("Message", "72")]
    public void A_list_that_cannot_be_had_is_told_of()
    {
        Directory.Delete(Path.Combine(MountPoint, ".clumanager"));

        LockNotice notice = new LockRecovery(Settings).Begin(MountPoint).TakeOver();

        Assert.Equal(["#72: clunfsops: NFS syscall takeover of lock holders failed: No such file or directory; clients do not reclaim their locks."], Texts(notice.Problems));
        Assert.Empty(Directory.GetFileSystemEntries(MountPoint));
    }

    [Fact]
    public void Who_gave_up_the_last_lock_does_not_travel_on()
    {
        HoldLock(stateNumber: 7);
        TravellingLocks locks = new LockRecovery(Settings).Begin(MountPoint);
        locks.Keep();
        File.Delete(Path.Combine(State, "sm", "127.0.0.1"));

        Assert.Empty(locks.Keep());

        Assert.Empty(Directory.GetFiles(Path.Combine(Travelling, "sm")));
    }

    /// <summary>The next owner looks at its own clients every two seconds, also before the addresses of the service are up.</summary>
    [Fact]
    public void Whom_only_the_last_owner_knew_is_not_dropped_before_being_told()
    {
        HoldLock(stateNumber: 7);
        new LockRecovery(Settings).Begin(MountPoint).Keep();
        TravellingLocks next = new LockRecovery(SettingsOfNext).Begin(MountPoint);

        Assert.Empty(next.Keep());
        LockNotice notice = next.TakeOver();

        Assert.Equal(["127.0.0.1"], notice.Hosts.Select(host => host.Name));
        Assert.Equal(Record, File.ReadAllText(Path.Combine(Travelling, "sm", "127.0.0.1")));
        Assert.Empty(next.TakeOver().Hosts);
    }

    /// <summary>Clients take a number that they know for an old message. The second owner died before it could hand anything over.</summary>
    [Fact]
    public void A_record_that_statd_deletes_before_the_notification_is_restored()
    {
        HoldLock(stateNumber: 7);
        new LockRecovery(Settings).Begin(MountPoint).Keep();
        TravellingLocks restarted = new LockRecovery(Settings).Begin(MountPoint);
        restarted.Keep();
        string record = Path.Combine(State, "sm", "127.0.0.1");

        File.Delete(record);
        restarted.Keep();
        restarted.TakeOver();

        Assert.Equal(Record, File.ReadAllText(record));
    }

    [Fact]
    public void Each_owner_tells_a_greater_number_than_the_one_before()
    {
        HoldLock(stateNumber: 7);
        new LockRecovery(Settings).Begin(MountPoint).Keep();

        uint second = new LockRecovery(SettingsOfNext).Begin(MountPoint).TakeOver().StateNumber;
        uint third = new LockRecovery(Settings).Begin(MountPoint).TakeOver().StateNumber;

        Assert.Equal((9u, 11u), (second, third));
    }

    [Fact]
    public void A_look_that_finds_nothing_new_writes_nothing()
    {
        HoldLock(stateNumber: 7);
        TravellingLocks locks = new LockRecovery(Settings).Begin(MountPoint);
        locks.Keep();
        foreach (string file in Directory.GetFiles(Travelling, "*", SearchOption.AllDirectories))
        {
            // Whoever writes one replaces it.
            File.AppendAllText(file, "as left");
            File.SetLastWriteTimeUtc(file, File.GetLastWriteTimeUtc(Path.Combine(State, "sm", "127.0.0.1")));
        }

        Assert.Empty(locks.Keep());

        Assert.All(Directory.GetFiles(Travelling, "*", SearchOption.AllDirectories), file => Assert.EndsWith("as left", File.ReadAllText(file), StringComparison.Ordinal));
    }

    private static IEnumerable<string> Texts(ImmutableArray<RaisedMessage> raised) =>
        raised.Select(message => MessageText.Format(message.Message, [.. message.Arguments]));

    /// <summary>What the shipped unit allows, as <c>setpriv</c> takes it.</summary>
    private static string RightsOfUnit()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !Directory.Exists(Path.Combine(folder.FullName, "deploy", "systemd")))
        {
            folder = folder.Parent;
        }

        const string Setting = "CapabilityBoundingSet=";
        string unit = Path.Combine(folder?.FullName ?? throw new InvalidOperationException("deploy/systemd is not above the tests"), "deploy", "systemd", "quorate-rmtab.service");
        string rights = File.ReadLines(unit).Single(line => line.StartsWith(Setting, StringComparison.Ordinal))[Setting.Length..];
        return string.Join(',', ["-all", .. rights.Split(' ').Select(right => right.Replace("CAP_", "+", StringComparison.Ordinal).ToLowerInvariant())]);
    }

    /// <summary>Has the clients of this node told that their server began anew.</summary>
    private async Task<ImmutableArray<RaisedMessage>> TakeOverAsync(LockSettings settings, params ImmutableArray<IPAddress> addresses)
    {
        LockRecovery recovery = new(settings);
        recovery.Begin(MountPoint).Keep();
        return await recovery.NotifyAsync(recovery.Begin(MountPoint).TakeOver(), addresses, CancellationToken.None);
    }

    private void HoldLock(byte stateNumber)
    {
        Directory.CreateDirectory(Path.Combine(State, "sm"));
        File.WriteAllText(Path.Combine(State, "sm", "127.0.0.1"), Record);
        File.WriteAllBytes(Path.Combine(State, "state"), [stateNumber, 0, 0, 0]);
    }
}
