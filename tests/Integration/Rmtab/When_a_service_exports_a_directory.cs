using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Contracts.V1;
using Quorate.Rmtab.Service;
using Quorate.Tests.Integration.Executor;

namespace Quorate.Tests.Integration.Rmtab;

/// <summary>A real executor and a real rmtab service over real files. The agents of the test note what the files held while they ran.</summary>
/// <remarks>Source: rgmanager.md 7.3: the tables are complete before exportfs looks at them; 7.5: one last sync before the file system goes.</remarks>
public sealed class When_a_service_exports_a_directory : IAsyncLifetime, IAsyncDisposable
{
    private readonly ExecutingNode _node = new();
    private IHost? _rmtab;

    private string Table => Path.Combine(_node.Root, "nfs", "rmtab");

    private string Exported => Path.Combine(_node.Root, "exported");

    private string Copy => Path.Combine(Exported, ".clumanager", "rmtab");

    public Task InitializeAsync()
    {
        Directory.CreateDirectory(Path.Combine(_node.Root, "nfs"));
        Directory.CreateDirectory(Path.Combine(Exported, ".clumanager"));
        File.WriteAllText(Table, "");
        return Task.CompletedTask;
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
    public async Task Its_clients_of_before_are_in_the_nodes_table_when_the_export_starts()
    {
        File.WriteAllText(Copy, $"10.0.0.9:{Exported}:0x00000002\n");
        _node.Agent("exportfs", $"case $1 in start) cp {Table} {_node.Root}/seen; : > {_node.Root}/up;; stop) rm -f {_node.Root}/up;; monitor) [ -e {_node.Root}/up ] || exit 7;; esac", "heartbeat");
        await StartAsync();

        OperationEnded started = await _node.OrderAsync(NodeAction.Start, 1, _node.Configure(Export));

        Assert.Equal(OperationOutcome.Succeeded, started.Outcome);
        Assert.Equal($"10.0.0.9:{Exported}:0x00000002\n", File.ReadAllText(Path.Combine(_node.Root, "seen")));
    }

    /// <summary>The disk below the export notes what travels with it when it is unmounted; the last client came while the export was being stopped.</summary>
    [Fact]
    public async Task Whoever_mounted_until_the_export_stopped_is_written_down_before_the_file_system_goes()
    {
        _node.Agent("exportfs", $"case $1 in start) : > {_node.Root}/up;; stop) echo '10.0.0.7:{Exported}:0x00000001' >> {Table}; rm -f {_node.Root}/up;; monitor) [ -e {_node.Root}/up ] || exit 7;; esac", "heartbeat");
        _node.Agent("disk", $"case $1 in start) : > {_node.Root}/mounted;; stop) cp {Copy} {_node.Root}/left; rm -f {_node.Root}/mounted;; monitor) [ -e {_node.Root}/mounted ] || exit 7;; esac");
        await StartAsync();
        string digest = _node.Configure($"<ocf agent='test:disk' name='disk'>{Export}</ocf>");
        await _node.OrderAsync(NodeAction.Start, 1, digest);

        OperationEnded stopped = await _node.OrderAsync(NodeAction.Stop, 2, digest);

        Assert.Equal((OperationOutcome.Succeeded, false), (stopped.Outcome, stopped.IsRunning));
        Assert.Equal($"10.0.0.7:{Exported}:0x00000001\n", File.ReadAllText(Path.Combine(_node.Root, "left")));
    }

    [Fact]
    [Trait("Message", "64")]
    [Trait("Message", "65")]
    [Trait("Message", "1380")]
    public async Task Without_an_rmtab_service_it_starts_and_stops_all_the_same_and_says_what_that_means()
    {
        _node.Agent("exportfs", $"case $1 in start) : > {_node.Root}/up;; stop) rm -f {_node.Root}/up;; monitor) [ -e {_node.Root}/up ] || exit 7;; esac", "heartbeat");
        await _node.StartAsync();

        string digest = _node.Configure(Export);
        OperationEnded started = await _node.OrderAsync(NodeAction.Start, 1, digest);
        OperationEnded stopped = await _node.OrderAsync(NodeAction.Stop, 2, digest);

        Assert.Equal((OperationOutcome.Succeeded, OperationOutcome.Succeeded), (started.Outcome, stopped.Outcome));
        Assert.Equal($"#64: Could not validate {Exported}", await _node.RaisedAsync(64));
        Assert.Equal($"#65: NFS failover of {Exported} will malfunction", await _node.RaisedAsync(65));
        Assert.Equal(
            $"#1380: The NFS client list of {Exported} was not saved before the export stopped: "
            + "the rmtab service did not respond within 3 s", await _node.RaisedAsync(1380));
    }

    private string Export => $"<ocf agent='heartbeat:exportfs' name='web' directory='{Exported}'/>";

    private async Task StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration["Quorate:Node"] = "n1";
        builder.Configuration["Quorate:StateDirectory"] = Path.Combine(_node.Root, "rmtab");
        builder.Configuration["Quorate:RmtabFile"] = Table;
        builder.Logging.ClearProviders();
        RmtabHost.Configure(builder, _node.Bus);
        _rmtab = builder.Build();
        await _rmtab.StartAsync();
        await _node.StartAsync();
    }
}
