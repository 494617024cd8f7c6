using System.Collections.Immutable;
using System.Runtime.Versioning;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Quorum.Service.Fencing;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S6")]
[SupportedOSPlatform("linux")]
public sealed class When_a_replica_restarts_during_a_fence : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-debts-");

    [Fact]
    public void It_reads_the_outlet_that_it_had_switched_off()
    {
        PowerDebt stored = Assert.Single(Read("""[{"node":"b","device":"pdu","agent":"fence_apc","options":{"port":"2"}}]"""));

        Assert.True(stored.IsSameOutlet(new("b", "pdu", "fence_apc", ImmutableSortedDictionary<string, string>.Empty.Add("port", "2"))));
        Assert.False(stored.IsSameOutlet(stored with { Options = stored.Options.SetItem("port", "3") }));
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[null]")]
    [InlineData("""[{"node":"b"}]""")]
    public void A_damaged_file_does_not_stop_it(string content) => Assert.Empty(Read(content));

    public void Dispose() => _directory.Delete(recursive: true);

    private ImmutableList<PowerDebt> Read(string content)
    {
        File.WriteAllText(Path.Join(_directory.FullName, PowerDebtFile.Name), content);
        return new PowerDebtFile(new() { StateDirectory = _directory.FullName }, NullLogger<PowerDebtFile>.Instance).Read();
    }
}
