using System.Text.RegularExpressions;

namespace Quorate.Tests.Unit.House;

/// <summary>Source: docs/development/architecture.md, "The machine service".</summary>
public sealed class When_the_machine_service_is_arranged
{
    [Theory]
    [InlineData("core/Layout", @"Core\.Repair")]
    [InlineData("core/Pair", @"Core\.(Layout|Repair)")]
    [InlineData("service/Host", @"Service\.(Engines|Pair|Repair|Joining)")]
    [InlineData("service/Engines", @"Service\.(Pair|Repair|Joining)")]
    [InlineData("service/Pair", @"Service\.(Repair|Joining)")]
    [InlineData("service/Repair", @"Service\.(Pair|Joining)")]
    public void A_folder_uses_only_those_below_it(string folder, string forbidden) =>
        Findings.AssertNone("Move what these need to a lower folder.", Matching($"services/machine/{folder}/", $@"Machine\.{forbidden}"));

    [Theory]
    [InlineData("\"systemctl\"", "Units.cs")]
    [InlineData("ProcessStartInfo|Process.Start", "SystemProgram.cs")]
    [InlineData("\"/?(v3|kv|cluster/member)/", "EtcdClient.cs")]
    public void One_file_uses_each_outside_interface(string pattern, string file) =>
        Assert.Equal(
            [file],
            Matching("(services/(machine|quorum)|libraries/fencing|clients/cli/managed/(Setup|Broker))/", pattern).Select(Path.GetFileName));

    private static IEnumerable<string> Matching(string folder, string pattern)
    {
        string[] files = [.. Repository.Files(".cs").Where(file => Regex.IsMatch(Repository.Relative(file), $"^{folder}"))];
        Assert.NotEmpty(files);
        return files.Where(file => Regex.IsMatch(File.ReadAllText(file), pattern)).Select(Repository.Relative);
    }
}
