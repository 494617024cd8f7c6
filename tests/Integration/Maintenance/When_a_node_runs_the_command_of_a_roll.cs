using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Rolls;

namespace Quorate.Tests.Integration.Maintenance;

public sealed class When_a_node_runs_the_command_of_a_roll : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate roll ").FullName;
    private readonly RolledNode _node;

    public When_a_node_runs_the_command_of_a_roll() => _node = new($"{_directory}/roll");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task It_runs_once_as_typed_and_keeps_its_status_and_output()
    {
        RunRollCommand order = new() { Roll = "r1", Command = "printf '%s' '$HOME %n \"ü\"'\necho ' failed' >&2; exit 3" };
        Assert.Equal("new", (await _node.Runner.ReadAsync("r1")).State);

        await _node.Runner.StartAsync(order);
        await _node.Runner.StartAsync(order);
        Assert.Equal("running", (await _node.Runner.ReadAsync("r1")).State);
        await _node.FinishCommandAsync();
        await _node.Runner.StartAsync(order);

        Assert.Equal(new() { State = "exited", ExitCode = 3, Output = "$HOME %n \"ü\" failed\n" }, await _node.Runner.ReadAsync("r1"));
        Assert.Equal(["run"], _node.Acts);
        Assert.Equal(UnixFileMode.None, File.GetUnixFileMode($"{_directory}/roll") & (UnixFileMode.OtherRead | UnixFileMode.OtherExecute));
    }

    [Fact]
    public async Task One_that_was_interrupted_is_unknown_and_not_repeated()
    {
        await _node.Runner.StartAsync(new() { Roll = "r1", Command = "true" });
        _node.LoseCommand();
        await _node.Runner.StartAsync(new() { Roll = "r1", Command = "true" });

        Assert.Equal("unknown", (await _node.Runner.ReadAsync("r1")).State);
        Assert.Equal(["run"], _node.Acts);
    }

    [Fact]
    public async Task While_it_runs_no_other_roll_starts_a_command_or_reboots()
    {
        await _node.Runner.StartAsync(new() { Roll = "r1", Command = "true" });

        await _node.Runner.StartAsync(new() { Roll = "r2", Command = "true" });
        await _node.Runner.RebootAsync(new() { Boot = _node.Boot });

        Assert.Equal("running", (await _node.Runner.ReadAsync("r2")).State);
        Assert.Equal(["run"], _node.Acts);
    }

    [Fact]
    public async Task A_reboot_applies_only_to_the_boot_that_it_names()
    {
        await _node.Runner.RebootAsync(new() { Boot = "earlier" });
        Assert.Empty(_node.Acts);

        await _node.Runner.RebootAsync(new() { Boot = _node.Boot });
        Assert.Equal(["reboot"], _node.Acts);
    }

    [Fact]
    public async Task Only_the_end_of_a_long_output_is_returned()
    {
        await _node.Runner.StartAsync(new() { Roll = "r1", Command = "seq 100000" });
        await _node.FinishCommandAsync();

        string output = (await _node.Runner.ReadAsync("r1")).Output!;

        Assert.Equal((4096, true), (output.Length, output.EndsWith("99999\n100000\n", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_id_that_is_a_path_runs_nothing()
    {
        await _node.Runner.StartAsync(new() { Roll = "../r1", Command = "true" });

        Assert.Empty(_node.Acts);
        Assert.Empty(Directory.GetFileSystemEntries(_directory));
    }

    [Fact]
    public async Task A_node_outside_its_unit_takes_no_part() =>
        Assert.Equal("unsupported", (await RollRunner.Create(_directory, "boot1", NullLogger.Instance).ReadAsync("r1")).State);
}
