using Quorate.Tests.Integration.Cli;

namespace Quorate.Tests.Integration.Rmtab;

/// <summary>Source: rgmanager.md 7.1 and 7.3: it ends with -1, before it becomes a daemon.</summary>
public sealed class When_clurmtabd_cannot_begin
{
    [Theory]
    [InlineData("", "usage: clurmtabd <mount-point>")]
    [InlineData("--poll 11 /mnt", "--poll takes 1 to 10 seconds, not '11'")]
    [InlineData("--poll 0 /mnt", "--poll takes 1 to 10 seconds, not '0'")]
    [InlineData("--often /mnt", "--often")]
    [InlineData("/mnt /srv", "/srv")]
    public async Task A_command_line_that_makes_no_sense_is_explained(string words, string explanation)
    {
        CommandEnd end = await CommandProcess.RunAsync(["clurmtabd", .. words.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(255, end.Code);
        Assert.Contains(explanation, end.Error, StringComparison.Ordinal);
        Assert.Contains("usage: clurmtabd <mount-point>", end.Error, StringComparison.Ordinal);
    }

    /// <summary>What a script passes whose variable is not set.</summary>
    [Theory]
    [InlineData("--once", "")]
    [InlineData("--once", "/mnt", "--rmtab", "")]
    [InlineData("--once", "/mnt", "--settings", "")]
    public async Task An_empty_name_is_none(params string[] words)
    {
        CommandEnd end = await CommandProcess.RunAsync(["clurmtabd", .. words]);

        Assert.Equal(255, end.Code);
        Assert.StartsWith("clurmtabd: the path must not be empty\nusage: clurmtabd <mount-point>", end.Error, StringComparison.Ordinal);
    }

    [Theory, Trait("Message", "64"), Trait("Message", "65")]
    [InlineData("--once")]
    [InlineData("--foreground")]
    [InlineData("--poll=2")]
    public async Task A_mount_point_that_is_not_there_is_not_kept(string mode)
    {
        using KeptDirectory place = new();
        string absent = Path.Combine(place.Path, "absent");

        CommandEnd end = await CommandProcess.RunAsync(["clurmtabd", mode, .. place.Options, absent]);

        Assert.Equal(255, end.Code);
        Assert.Contains($"#21: Couldn't read/create {absent}/.clumanager/rmtab", end.Error, StringComparison.Ordinal);
        Assert.EndsWith($"#64: Could not validate {absent}\n#65: NFS failover of {absent} will malfunction\n", end.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(place.Path));
    }

    [Fact]
    public async Task A_bad_line_and_a_missing_table_are_no_reason_to_give_up()
    {
        using KeptDirectory place = new();
        File.Delete(place.Table);
        Directory.CreateDirectory(Path.GetDirectoryName(place.Copy)!);
        File.WriteAllText(place.Copy, $"nonsense\n{place.Line("10.0.0.1")}");

        CommandEnd end = await CommandProcess.RunAsync(["clurmtabd", "--once", .. place.Options, place.Path]);

        Assert.Equal(0, end.Code);
        Assert.Contains("#22: Failed to read ", end.Error, StringComparison.Ordinal);
        Assert.Contains("#62: ", end.Error, StringComparison.Ordinal);
        Assert.Equal(place.Line("10.0.0.1"), File.ReadAllText(place.Table));
    }

    [Fact, Trait("Message", "27")]
    public async Task Settings_that_cannot_be_read_end_it()
    {
        using KeptDirectory place = new();
        Directory.CreateDirectory(place.Settings);

        CommandEnd end = await CommandProcess.RunAsync(["clurmtabd", "--foreground", .. place.Options, place.Path]);

        Assert.Equal(255, end.Code);
        Assert.Matches($"^Cannot read {place.Settings}: .+\n#27: Couldn't initialize - exiting\n$", end.Error);
    }

    [Fact, Trait("Message", "28")]
    public async Task A_daemon_that_cannot_be_started_leaves_complete_tables()
    {
        using KeptDirectory place = new();
        Directory.CreateDirectory(Path.GetDirectoryName(place.Copy)!);
        File.WriteAllText(place.Copy, place.Line("10.0.0.1"));

        // setsid(1) is not found.
        CommandEnd end = await CommandProcess.RunAsync(new Dictionary<string, string> { ["PATH"] = place.Path }, ["clurmtabd", .. place.Options, place.Path]);

        Assert.Equal(255, end.Code);
        Assert.Contains("#28: daemonize: No such file or directory", end.Error, StringComparison.Ordinal);
        Assert.Equal(place.Line("10.0.0.1"), File.ReadAllText(place.Table));
    }
}
