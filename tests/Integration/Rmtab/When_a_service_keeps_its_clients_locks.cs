using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.V1;
using Quorate.Rmtab.Service;
using Quorate.Rmtab.Service.Locks;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Rmtab;

/// <summary>
/// A real executor and a real rmtab service run a service with <c>nfslock</c> that exports one directory to several clients, as rgmanager's <c>nfsclient</c>
/// does. Files stand for the kernel and for statd's records, and a script for <c>sm-notify</c>.
/// </summary>
/// <remarks>Source: rgmanager.md 7.6. The kernel releases the locks of a whole file system, whichever of its clients holds them.</remarks>
public sealed class When_a_service_keeps_its_clients_locks : IAsyncLifetime, IAsyncDisposable
{
    private readonly ExecutingNode _node = new();
    private IHost? _rmtab;

    private string Exported => Path.Combine(_node.Root, "exported");

    /// <summary>Who holds locks, as the next owner finds it.</summary>
    private string Travelling => Path.Combine(Exported, ".clumanager", "statd");

    private string State => Path.Combine(_node.Root, "nfs");

    /// <summary>What stands for <c>/proc/fs/nfsd/unlock_filesystem</c>.</summary>
    private string Unlocked => Path.Combine(_node.Root, "unlock");

    /// <summary>What <c>sm-notify</c> was told last.</summary>
    private string Notified => Path.Combine(_node.Root, "notified");

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(Exported);
        Directory.CreateDirectory(Path.Combine(State, "sm"));
        File.WriteAllText(Path.Combine(State, "rmtab"), "");
        File.WriteAllText(Unlocked, "");
        string runs = $"{_node.Root}/$OCF_RESKEY_name$OCF_RESKEY_ip.runs";
        string agent = $"case $1 in start) : > {runs};; stop) rm -f {runs};; monitor) [ -e {runs} ] || exit 7;; esac";
        _node.Agent("exportfs", agent, "heartbeat");
        _node.Agent("IPaddr2", agent, "heartbeat");
        string notify = Path.Combine(_node.Root, "sm-notify");
        AgentFile.Write(notify, $"#!/bin/sh\necho \"$@\" > {Notified}.new && mv {Notified}.new {Notified}\n");

        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration["Quorate:Node"] = "n1";
        builder.Configuration["Quorate:StateDirectory"] = Path.Combine(_node.Root, "rmtab");
        builder.Configuration["Quorate:RmtabFile"] = Path.Combine(State, "rmtab");
        builder.Configuration["Quorate:RmtabPollSeconds"] = "1";
        builder.Logging.ClearProviders();
        RmtabHost.Configure(builder, _node.Bus);
        builder.Services.AddSingleton(new LockRecovery(new LockSettings
        {
            StateDirectory = State,
            UnlockFile = Unlocked,
            LockdGraceFile = Path.Combine(_node.Root, "grace"), // missing: whether this machine serves NFS must not matter
            NotifyProgram = notify,
        }));
        _rmtab = builder.Build();
        await _rmtab.StartAsync();
        await _node.StartAsync();
    }

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        if (_rmtab is not null)
        {
            await _rmtab.StopAsync();
            _rmtab.Dispose();
        }

        await _node.DisposeAsync();
    }

    [Fact]
    public async Task They_are_released_with_the_last_client_and_not_before()
    {
        await StartedAsync(Client("alice"), Client("bob"));
        string alone = Configure(Client("alice"));

        OperationEnded left = await _node.OrderAsync(NodeAction.Condstop, 2, alone);
        string releasedWithBob = File.ReadAllText(Unlocked);
        OperationEnded stopped = await _node.OrderAsync(NodeAction.Stop, 3, alone);

        Assert.True(left is { Outcome: OperationOutcome.Succeeded, IsRunning: true }, left.Detail);
        Assert.Equal("", releasedWithBob);
        Assert.True(stopped is { Outcome: OperationOutcome.Succeeded, IsRunning: false }, stopped.Detail);
        Assert.Equal($"{Exported}\n", File.ReadAllText(Unlocked));
    }

    /// <summary>No check of the client that stays comes in time to have the directory kept again.</summary>
    [Fact]
    public async Task Who_mounts_after_one_client_was_removed_is_written_down_all_the_same()
    {
        await StartedAsync(Client("alice"), Client("bob"));
        await _node.OrderAsync(NodeAction.Condstop, 2, Configure(Client("alice")));

        File.WriteAllText(Path.Combine(State, "rmtab"), $"10.0.0.7:{Exported}:0x00000001\n");

        string copy = Path.Combine(Exported, ".clumanager", "rmtab");
        await _node.UntilAsync(() => File.ReadAllText(copy).StartsWith("10.0.0.7:", StringComparison.Ordinal), "the new client travels with the file system");
    }

    /// <summary>Nobody stops anything here: a node that dies hands nothing over.</summary>
    [Fact]
    public async Task Who_takes_a_lock_is_written_down_while_the_service_runs()
    {
        await StartedAsync(Client("alice"));

        HoldLock(State);

        await _node.UntilAsync(() => File.Exists(Path.Combine(Travelling, "sm", "10.0.0.9")), "the list on the file system has the client");
    }

    /// <summary>The kernel grants the lock when statd's callout has returned.</summary>
    [Fact]
    public async Task Who_takes_a_first_lock_is_saved_before_it_is_granted()
    {
        await StartedAsync(Client("alice"));
        await _node.UntilAsync(() => File.Exists(Path.Combine(State, "quorate-locks.socket")), "the rmtab service listens");
        string callout = Path.Combine(AppContext.BaseDirectory, "agents", "quorate", "lib", "statd-callout");

        HoldLock(State);
        using Process statd = Process.Start("env", [$"QUORATE_NFS_DIRECTORY={State}", callout, "add-client", "10.0.0.9", "n1"]);
        await statd.WaitForExitAsync();

        Assert.Equal((0, true), (statd.ExitCode, File.Exists(Path.Combine(Travelling, "sm", "10.0.0.9"))));
    }

    [Fact]
    public async Task Who_held_locks_with_the_last_owner_is_told_to_reclaim_them()
    {
        HoldLock(Travelling);
        File.WriteAllBytes(Path.Combine(Travelling, "state"), [7, 0, 0, 0]);

        await StartedAsync(Client("alice"));

        await _node.UntilAsync(() => File.Exists(Notified), "sm-notify is called");
        Assert.Equal($"-f -n -v 127.0.0.9 -P {State}/takeover/127.0.0.9\n", File.ReadAllText(Notified));
        Assert.True(File.Exists(Path.Combine(State, "takeover", "127.0.0.9", "sm", "10.0.0.9")));
        Assert.Equal([9, 0, 0, 0], File.ReadAllBytes(Path.Combine(Travelling, "state")));
    }

    /// <summary>The kernel releases them as its only export stops, whether or not the file system goes on to be mounted.</summary>
    [Fact]
    public async Task Who_lost_them_to_a_new_configuration_is_told_to_reclaim_them()
    {
        await StartedAsync(Client("alice"));
        HoldLock(State);
        string changed = Configure(Client("alice", options: "ro"));

        await _node.OrderAsync(NodeAction.Condstop, 2, changed);
        string released = File.ReadAllText(Unlocked);
        bool wasToldBefore = File.Exists(Notified);
        OperationEnded up = await _node.OrderAsync(NodeAction.Condstart, 3, changed);

        Assert.True(up is { Outcome: OperationOutcome.Succeeded, IsRunning: true }, up.Detail);
        Assert.Equal(($"{Exported}\n", false), (released, wasToldBefore));
        await _node.UntilAsync(() => File.Exists(Notified), "sm-notify is called");
    }

    private static void HoldLock(string directory)
    {
        Directory.CreateDirectory(Path.Combine(directory, "sm"));
        File.WriteAllText(Path.Combine(directory, "sm", "10.0.0.9"), "00000000 000186b5 00000003 00000010 000102030405060708090a0b0c0d0e0f 10.0.0.9 n1\n");
    }

    private async Task StartedAsync(params string[] clients)
    {
        OperationEnded started = await _node.OrderAsync(NodeAction.Start, 1, Configure(clients));
        Assert.True(started.Outcome == OperationOutcome.Succeeded, started.Detail);
    }

    private string Configure(params string[] clients) =>
        _node.ConfigureServices($"""<service name="web" nfslock="1">{string.Concat(clients)}<ip address="127.0.0.9"/></service>""");

    private string Client(string name, string options = "rw") =>
        $"""<ocf agent="heartbeat:exportfs" name="{name}" directory="{Exported}" options="{options}"><action name="status" depth="*" interval="3600"/></ocf>""";
}
