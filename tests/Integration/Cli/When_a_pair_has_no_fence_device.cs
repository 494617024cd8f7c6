namespace Quorate.Tests.Integration.Cli;

public sealed class When_a_pair_has_no_fence_device : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    [Theory]
    [InlineData("timing")]
    [InlineData("timing", "--json")]
    [InlineData("simulate", "--down=a")]
    public async Task No_takeover_is_promised_without_a_witness(string command, params string[] options)
    {
        await File.WriteAllTextAsync(_file, """
            <cluster name="c" config_version="1"><cman two_node="1" expected_votes="1"/><rm><service name="web"/></rm>
              <clusternodes><clusternode name="a" nodeid="1"/><clusternode name="b" nodeid="2"/></clusternodes></cluster>
            """);

        CommandEnd end = await CommandProcess.RunAsync([command, _file, .. options]);

        Assert.Equal(0, end.Code);
        Assert.Matches("without a witness.*quorate fence ack a", end.Output + end.Error);
    }

    public void Dispose() => File.Delete(_file);
}
