using System.Globalization;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Rmtab;

/// <summary>Source: rgmanager.md 7.3 to 7.5, and what the original's agents do with it: start, <c>kill -s 0</c>, TERM.</summary>
public sealed class When_clurmtabd_keeps_a_mount_point
{
    // The longest there is. What happens well before it is the signal's doing.
    private const string Seldom = "--poll=10";

    private static readonly TimeSpan BeforeThePoll = TimeSpan.FromSeconds(6);

    [Fact]
    public async Task Once_brings_both_tables_together_and_ends()
    {
        using KeptDirectory place = new();
        string elsewhere = "10.0.0.9:/elsewhere:0x00000001\n";
        File.WriteAllText(place.Table, place.Line("10.0.0.1", 2) + elsewhere);
        Directory.CreateDirectory(Path.GetDirectoryName(place.Copy)!);
        File.WriteAllText(place.Copy, place.Line("10.0.0.1", 3) + place.Line("10.0.0.2", below: "/home"));

        CommandEnd end = await CommandProcess.RunAsync(["clurmtabd", "--once", .. place.Options, place.Path]);

        Assert.Equal((0, ""), (end.Code, end.Error));
        string own = place.Line("10.0.0.1", 3) + place.Line("10.0.0.2", below: "/home");
        Assert.Equal(own + elsewhere, File.ReadAllText(place.Table));
        Assert.Equal(own, File.ReadAllText(place.Copy));
        Assert.False(File.Exists(place.PidFile));
    }

    [Fact]
    public async Task It_looks_by_itself()
    {
        using KeptDirectory place = new();
        await using ClurmtabdProcess process = await ClurmtabdProcess.StartAsync(place, "--poll=1");

        File.AppendAllText(place.Table, place.Line("10.0.0.1"));

        await CopyBecomesAsync(process, place, place.Line("10.0.0.1"));
    }

    [Theory]
    [InlineData("INT")]
    [InlineData("USR1")]
    [InlineData("USR2")]
    public async Task A_signal_makes_it_look_at_once(string signal)
    {
        using KeptDirectory place = new();
        await using ClurmtabdProcess process = await ClurmtabdProcess.StartAsync(place, Seldom);
        File.AppendAllText(place.Table, place.Line("10.0.0.1"));

        await process.SignalAsync(signal);

        await CopyBecomesAsync(process, place, place.Line("10.0.0.1"), BeforeThePoll);
    }

    [Theory]
    [InlineData("TERM")]
    [InlineData("QUIT")]
    public async Task It_looks_a_last_time_before_it_ends(string signal)
    {
        using KeptDirectory place = new();
        await using ClurmtabdProcess process = await ClurmtabdProcess.StartAsync(place, Seldom);
        File.AppendAllText(place.Table, place.Line("10.0.0.1"));

        // In this order, as the original's agent does it: the last look needs no pid file.
        await process.SignalAsync(signal);
        File.Delete(place.PidFile);

        Assert.Equal(0, await process.EndAsync());
        Assert.Equal(place.Line("10.0.0.1"), File.ReadAllText(place.Copy));
    }

    [Fact]
    public async Task It_hears_a_script_that_started_it_in_the_background()
    {
        using KeptDirectory place = new();
        await using ClurmtabdProcess process = await ClurmtabdProcess.StartInBackgroundAsync(place, Seldom);

        await process.SignalAsync("INT");
        await process.SignalAsync("QUIT");

        Assert.Equal(0, await process.EndAsync());
    }

    [Fact]
    public async Task It_becomes_a_daemon_once_the_tables_are_complete()
    {
        using KeptDirectory place = new();
        Directory.CreateDirectory(Path.GetDirectoryName(place.Copy)!);
        File.WriteAllText(place.Copy, place.Line("10.0.0.1"));

        CommandEnd end = await CommandProcess.RunAsync(["clurmtabd", Seldom, .. place.Options, place.Path]);

        string table = File.ReadAllText(place.Table);
        string daemon = File.ReadAllText(place.PidFile);
        try
        {
            Assert.Equal((0, "", ""), (end.Code, end.Output, end.Error));
            Assert.Equal(place.Line("10.0.0.1"), table);
            Assert.Equal(daemon, SessionOf(daemon));
            Assert.Equal("/", new FileInfo($"/proc/{daemon}/cwd").LinkTarget);
            Assert.DoesNotContain(
                Directory.GetFiles($"/proc/{daemon}/fd").Select(file => new FileInfo(file).LinkTarget ?? ""),
                file => file.StartsWith(place.Path, StringComparison.Ordinal));
        }
        finally
        {
            await ServerProcess.RunAsync("/bin/kill", "-s", "TERM", daemon);
        }

        await Eventually.HoldsAsync("the daemon ends", () => !IsAlive(daemon));
    }

    [Fact]
    public async Task It_gives_way_to_a_later_one()
    {
        using KeptDirectory place = new();
        await using ClurmtabdProcess first = await ClurmtabdProcess.StartAsync(place, Seldom);
        await using ClurmtabdProcess second = await ClurmtabdProcess.StartAsync(place, Seldom);

        await first.SignalAsync("USR1");

        Assert.Equal(0, await first.EndAsync());
        await first.SaysAsync($"Process {second.Id} has taken over {place.Path}.");
        Assert.Equal(second.Id.ToString(CultureInfo.InvariantCulture), File.ReadAllText(place.PidFile));
    }

    [Fact]
    public async Task It_keeps_no_file_system_mounted_and_ends_with_it()
    {
        using KeptDirectory place = new();
        await using ClurmtabdProcess process = await ClurmtabdProcess.StartMountedAsync(place, Seldom);

        await ServerProcess.RunAsync("nsenter", "--target", $"{process.Id}", "--mount", "umount", place.Path);
        await process.SignalAsync("USR1");

        Assert.Equal(0, await process.EndAsync());
        await process.SaysAsync($"{place.Path} is no longer mounted.");
        Assert.Empty(Directory.GetFileSystemEntries(place.Path));
    }

    [Fact]
    public async Task A_hangup_reads_the_settings_again()
    {
        using KeptDirectory place = new();
        File.WriteAllText(place.Settings, "logLevel=err\npollInterval=10\n");
        await using ClurmtabdProcess process = await ClurmtabdProcess.StartAsync(place);

        File.WriteAllText(place.Settings, "logLevel=debug\npollInterval=1\n");
        await process.SignalAsync("HUP");
        File.AppendAllText(place.Table, place.Line("10.0.0.1"));

        await process.SaysAsync($"{place.Path} has 1 clients now.");
    }

    [Fact, Trait("Message", "20")]
    public async Task A_log_level_that_nobody_knows_changes_nothing()
    {
        using KeptDirectory place = new();
        File.WriteAllText(place.Settings, "logLevel=debug\n");
        await using ClurmtabdProcess process = await ClurmtabdProcess.StartAsync(place, "--poll=1");

        File.WriteAllText(place.Settings, "logLevel=loud\n");
        await process.SignalAsync("HUP");

        await process.SaysAsync("#20: Failed to set log level");
        File.AppendAllText(place.Table, place.Line("10.0.0.1"));
        await process.SaysAsync($"{place.Path} has 1 clients now.");
    }

    [Fact, Trait("Message", "63")]
    public async Task It_works_on_where_it_cannot_leave_its_number()
    {
        using KeptDirectory place = new();
        Directory.CreateDirectory(place.PidFile);

        await using ClurmtabdProcess process = await ClurmtabdProcess.StartAsync(place, Seldom);

        Assert.Contains("#63: Couldn't write PID!", process.Said, StringComparison.Ordinal);
        Assert.Contains("a forced unmount may kill it before its last write", process.Said, StringComparison.Ordinal);
        File.AppendAllText(place.Table, place.Line("10.0.0.1"));
        await process.SignalAsync("TERM");
        Assert.Equal(0, await process.EndAsync());
        Assert.Equal(place.Line("10.0.0.1"), File.ReadAllText(place.Copy));
    }

    /// <summary>Clients may write to an exported file system.</summary>
    [Fact]
    public async Task Its_number_is_written_to_no_other_file()
    {
        using KeptDirectory place = new();
        string precious = $"{place.Table}.precious";
        File.WriteAllText(precious, "precious");
        Directory.CreateDirectory(Path.GetDirectoryName(place.PidFile)!);
        File.CreateSymbolicLink(place.PidFile, precious);

        await using ClurmtabdProcess process = await ClurmtabdProcess.StartAsync(place, Seldom);

        Assert.Equal("precious", File.ReadAllText(precious));
        Assert.Equal(process.Id.ToString(CultureInfo.InvariantCulture), File.ReadAllText(place.PidFile));
    }

    private static Task CopyBecomesAsync(ClurmtabdProcess process, KeptDirectory place, string text, TimeSpan? longest = null) => Eventually.HoldsAsync(
        () => $"the copy is '{text}', not '{File.ReadAllText(place.Copy)}'; it said: {process.Said}", () => File.ReadAllText(place.Copy) == text, longest);

    // What follows the name in brackets: state, parent, group, session.
    private static string SessionOf(string process) => File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1].Split(' ')[3];

    /// <summary>False also for what waits for an absent-minded parent to be buried.</summary>
    private static bool IsAlive(string process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1][0] != 'Z';
        }
        catch (IOException)
        {
            return false;
        }
    }
}
