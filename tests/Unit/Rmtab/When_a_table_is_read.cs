using Quorate.Rmtab.Core.Tables;

namespace Quorate.Tests.Unit.Rmtab;

/// <summary>Source: rgmanager.md 7.2, environment.md C.4.</summary>
public sealed class When_a_table_is_read
{
    [Theory]
    [InlineData("10.0.0.1:/srv/a:0x00000002", "10.0.0.1", "/srv/a", 2)]
    [InlineData(";;1:/srv/a:0x00000001", ";;1", "/srv/a", 1)]
    [InlineData("fe80::1:/srv/a:0x00000001", "fe80;;1", "/srv/a", 1)]
    [InlineData("fe80::1%eth0:/srv/a:0x00000001", "fe80;;1%eth0", "/srv/a", 1)]
    [InlineData(":::/srv/a:0x00000001", ";;", "/srv/a", 1)]
    [InlineData("client.example.com:/srv/with space:0x00000001", "client.example.com", "/srv/with space", 1)]
    [InlineData("10.0.0.1:/srv/\\040a:0x00000001", "10.0.0.1", "/srv/\\040a", 1)]
    [InlineData("10.0.0.0/24:/srv/a:0x00000001", "10.0.0.0/24", "/srv/a", 1)]
    [InlineData("10.0.0.1:/:0x00000001", "10.0.0.1", "/", 1)]
    [InlineData("10.0.0.1:/srv/a//:0x00000001", "10.0.0.1", "/srv/a", 1)]
    [InlineData("10.0.0.1:/srv/a:0xFFFFFFFF", "10.0.0.1", "/srv/a", uint.MaxValue)]
    [InlineData("10.0.0.1:/srv/a:12", "10.0.0.1", "/srv/a", 12)]
    [InlineData("10.0.0.1:/srv/a:012", "10.0.0.1", "/srv/a", 10)]
    [InlineData("10.0.0.1:/srv/a", "10.0.0.1", "/srv/a", 1)]
    [InlineData("10.0.0.1:/srv/a:0x00000002 ", "10.0.0.1", "/srv/a", 2)]
    [InlineData("10.0.0.1:/srv/a: 2\t", "10.0.0.1", "/srv/a", 2)]
    public void A_line_is_one_client_of_one_directory(string line, string host, string path, uint count)
    {
        ParsedTable parsed = TableText.Parse($"{line}\n");

        Assert.Empty(parsed.BadLines);
        Assert.Equal(SomeTables.Of((host, path, count)), parsed.Table);
    }

    [Theory]
    [InlineData("garbage", "there is no ':' between a host and a path")]
    [InlineData("10.0.0.1:srv:0x00000001", "no absolute path follows the host")]
    [InlineData(":/srv:0x00000001", "there is no host before the path")]
    [InlineData("a:b:/srv:0x00000001", "the host has a ':' but is not an IPv6 address")]
    [InlineData("[fe80::1]:/srv:0x00000001", "the host has a ':' but is not an IPv6 address")]
    [InlineData("\0\0\010.0.0.1:/srv:0x00000001", "the host contains an invalid character")]
    [InlineData("10.0.0.1:/srv:x:0x00000001", "the path has a ':', which rpc.mountd takes for the end of the path")]
    [InlineData("10.0.0.1:/srv\0:0x00000001", "the path contains an invalid character")]
    [InlineData("10.0.0.1:/srv:", "the count is missing after the last ':'")]
    [InlineData("10.0.0.1:/srv:0x00000000", "the mount count is zero")]
    [InlineData("10.0.0.1:/srv:0", "the mount count is zero")]
    [InlineData("10.0.0.1:/srv:-1", "the count is negative")]
    [InlineData("10.0.0.1:/srv:0x100000000", "the count is larger than any counter")]
    [InlineData("10.0.0.1:/srv:99999999999999999999999999", "the count is larger than any counter")]
    [InlineData("10.0.0.1:/srv:08", "the count is not a number")]
    [InlineData("10.0.0.1:/srv:0x0000000810.0.0.2", "the count is not a number")]
    [InlineData("10.0.0.1:/srv:0x", "the count is not a number")]
    public void A_bad_line_is_reported_and_costs_its_neighbours_nothing(string line, string reason)
    {
        ParsedTable parsed = TableText.Parse($"10.0.0.8:/srv:0x00000001\n{line}\n10.0.0.9:/srv:0x00000001\n");

        Assert.Equal(new BadLine(2, line, reason), Assert.Single(parsed.BadLines));
        Assert.Equal(SomeTables.Of(("10.0.0.8", "/srv", 1), ("10.0.0.9", "/srv", 1)), parsed.Table);
        Assert.False(parsed.IsFitForMountd);
    }

    /// <summary><c>rpc.mountd</c> appends; where the last line had no end, two clients are in one.</summary>
    [Fact]
    public void Clients_that_were_glued_together_are_told_apart()
    {
        ParsedTable parsed = TableText.Parse("10.0.0.1:/srv:0x0000000210.0.0.2:/srv:0x00000001;;1:/srv:0x00000003\ngarbage\n");

        Assert.Equal(SomeTables.Of(("10.0.0.1", "/srv", 2), ("10.0.0.2", "/srv", 1), (";;1", "/srv", 3)), parsed.Table);
        Assert.Equal(2, Assert.Single(parsed.BadLines).Number);
        Assert.False(parsed.IsFitForMountd);
    }

    [Fact]
    public void A_line_that_mountd_would_cut_off_is_bad()
    {
        string path = $"/{new string('a', 1024)}";

        ParsedTable parsed = TableText.Parse($"10.0.0.1:{path}:0x00000001\n10.0.0.1:{path[..^1]}:0x00000001\n");

        Assert.Equal("it is longer than rpc.mountd reads", Assert.Single(parsed.BadLines).Reason);
        Assert.Equal(SomeTables.Of(("10.0.0.1", path[..^1], 1)), parsed.Table);
    }

    /// <summary>Each of these makes <c>rpc.mountd</c> lose or damage lines when it goes on with the file.</summary>
    [Theory]
    [InlineData("10.0.0.1:/a:0x00000001")]
    [InlineData("10.0.0.1:/a:0x00000001\n\n")]
    [InlineData("10.0.0.1:/a:0x00000001\r\n")]
    [InlineData("\u00ef\u00bb\u00bf10.0.0.1:/a:0x00000001\n")]
    [InlineData("10.0.0.1:/a:1\n")]
    [InlineData("10.0.0.1:/a\n")]
    [InlineData("10.0.0.1:/a/:0x00000001\n")]
    [InlineData("10.0.0.1:/a:0x00000001\n10.0.0.1:/a:0x00000001\n")]
    public void Good_lines_in_a_file_that_mountd_would_damage_are_told(string text)
    {
        ParsedTable parsed = TableText.Parse(text);

        Assert.Empty(parsed.BadLines);
        Assert.False(parsed.IsFitForMountd);
        Assert.Equal("10.0.0.1:/a:0x00000001\n", TableText.Format(parsed.Table));
    }

    [Theory]
    [InlineData("")]
    [InlineData("10.0.0.2:/a:0x00000001\n10.0.0.1:/a:0x0000000a\n")]
    public void What_mountd_wrote_is_fit_in_any_order(string text)
    {
        Assert.True(TableText.Parse(text).IsFitForMountd);
    }

    [Fact]
    public void Of_two_lines_for_one_client_the_larger_count_stays()
    {
        ParsedTable parsed = TableText.Parse("b:/a:0x00000002\na:/a:0x00000001\nb:/a:0x00000005\nb:/a:0x00000001\n");

        Assert.Equal(SomeTables.Of(("a", "/a", 1), ("b", "/a", 5)), parsed.Table);
    }

    [Fact]
    public void Lines_are_written_by_host_then_path_in_the_order_of_their_bytes()
    {
        ClientTable table = SomeTables.Of(("b", "/a", 1), ("a", "/b", 0x1f), ("a", "/B", 1), ("B", "/a", 1));

        Assert.Equal("B:/a:0x00000001\na:/B:0x00000001\na:/b:0x0000001f\nb:/a:0x00000001\n", TableText.Format(table));
    }

    [Theory]
    [InlineData("", "/a", 1)]
    [InlineData("a:b", "/a", 1)]
    [InlineData("a", "/a/", 1)]
    [InlineData("a", "/a\nb", 1)]
    [InlineData("a", "/\u20ac", 1)]
    [InlineData("a", "/a", 0)]
    public void No_table_can_be_made_that_mountd_could_not_read(string host, string path, uint count)
    {
        Assert.Throws<ArgumentException>(() => SomeTables.Of((host, path, count)));
    }
}
