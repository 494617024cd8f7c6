using Quorate.Cli.Api;
using Quorate.Cli.Local;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_an_installed_machine_finds_no_scheduler
{
    private static readonly LocalView Alone = new("a", [("a", Reach.Refuses), ("b", Reach.Silent), ("c", Reach.Silent)]);

    [Fact]
    public void The_command_names_every_absent_server() => Assert.Contains("  quorate fence ack b c --start-alone", Alone.Lines());

    [Fact]
    public void A_witness_refers_to_the_surviving_server()
    {
        LocalView view = new("w", [("a", Reach.Silent), ("b", Reach.Refuses)]) { Witness = ("w", Reach.Listens) };

        Assert.Contains("on b:  quorate fence ack a --start-alone", string.Concat(view.Lines()), StringComparison.Ordinal);
    }

    [Fact]
    public void The_command_is_not_offered_where_it_would_not_help()
    {
        LocalView[] views =
        [
            new("a", [("a", Reach.Refuses), ("b", Reach.Refuses)]), new("n", [("a", Reach.Silent), ("b", Reach.Silent)]),
            Alone with { UsesExistingDatabase = true }, Alone with { PairNotice = "b is being fenced." },
            Alone with { Problems = [new() { Kind = "broker", Severity = "down", Text = "RabbitMQ on a is starting" }] },
        ];

        Assert.All(views, view => Assert.DoesNotContain("--start-alone", string.Concat(view.Lines()), StringComparison.Ordinal));
    }

    [Fact]
    public void A_stopped_engine_is_not_said_to_be_starting()
    {
        LocalView starting = new("a", [("a", Reach.Refuses), ("b", Reach.Refuses)]);
        LocalView stopped = starting with { Problems = [new() { Kind = "etcd", Severity = "down", Text = "etcd on a is stopped" }] };

        Assert.Contains("units to start", starting.Lines().Last(), StringComparison.Ordinal);
        Assert.Contains("the problems above", stopped.Lines().Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_is_cut_off_points_to_the_network()
    {
        LocalView view = new("b", [("a", Reach.Silent), ("b", Reach.Listens)]) { Units = [("quorate-etcd", "active")], Problems = [] };

        Assert.Contains("Check a, and the network", view.Lines().Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_closed_port_of_a_running_server_is_named()
    {
        LocalView view = new("b", [("a", Reach.Listens), ("b", Reach.Listens)])
        {
            Blocked = [new() { From = "b", To = "a", Port = 5442, Reason = "timed out" }],
        };

        Assert.Contains("  b cannot open a new connection to port 5442 of a (timed out).", view.Lines());
        Assert.Contains("Check the firewalls", view.Lines().Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void Units_that_the_machine_does_not_use_are_omitted()
    {
        const string Shown = "Id=quorate-etcd.service\nActiveState=inactive\nUnitFileState=enabled\n\n"
            + "Id=quorate-pair.service\nActiveState=inactive\nUnitFileState=disabled\n\n"
            + "ActiveState=failed\nId=quorate-node.service\nUnitFileState=disabled\n";

        Assert.Equal([("quorate-etcd", "inactive"), ("quorate-node", "failed")], LocalSurvey.ParseUnits(Shown));
    }

    [Fact]
    public void It_reads_the_record_that_setup_writes()
    {
        ClusterRecord record = new() { Name = "x", Authority = "", RmtabPassword = "", Servers = ["a", "b"], ServersWanted = 2 };

        ClusterRecord? read = MachineJson.Read<ClusterRecord>(MachineJson.Write(record with { Witness = "w" }));

        Assert.NotNull(read);
        Assert.Equal("w", read.Witness);
        Assert.Equal(["a", "b"], read.KnownServers());
        Assert.Equal(["a"], (read with { Members = [new("a", "", null, false), new("w", "", null, false)] }).KnownServers());
    }

    [Fact]
    public async Task It_does_not_wait_for_each_silent_server()
    {
        await using StringWriter error = new();

        int status = await Fallback(Alone, error).RunAsync(new TaskCompletionSource<int>().Task.WaitAsync, CancellationToken.None);

        Assert.Equal(3, status);
        Assert.Contains("--start-alone", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slow_scheduler_is_awaited()
    {
        TaskCompletionSource<int> query = new();

        Task<int> run = Fallback(new("a", [("a", Reach.Listens), ("b", Reach.Silent)]), TextWriter.Null)
            .RunAsync(query.Task.WaitAsync, CancellationToken.None);
        query.SetResult(1);

        Assert.Equal(1, await run);
    }

    [Fact]
    public Task A_refused_token_is_not_an_outage() => Assert.ThrowsAsync<AccessRefusedException>(() =>
        Fallback(Alone, TextWriter.Null).RunAsync(_ => Task.FromException<int>(new AccessRefusedException("no")), CancellationToken.None));

    private static LocalFallback Fallback(LocalView view, TextWriter error) =>
        new(() => Task.FromResult<LocalView?>(view), error, TimeSpan.Zero);
}
