using System.Globalization;
using System.Text.Json.Nodes;
using ICSharpCode.SharpZipLib.BZip2;
using Quorate.Cli.Import;
using Quorate.Cli.Import.Cib;
using Quorate.Cli.Import.Verification;
using Quorate.Tests.Integration.Cli;

namespace Quorate.Tests.Integration.Import;

/// <summary>Runs the real <c>crm_simulate</c>. QUORATE_TEST_CIBS sets the number of generated files.</summary>
public sealed class When_an_import_is_compared_with_Pacemaker : IDisposable
{
    private const string Simulator = "/usr/sbin/crm_simulate";

    private const string Rivals = """
        <cib><configuration><nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>
        <resources><primitive id='live' class='lsb' type='live'/><primitive id='spare' class='lsb' type='spare'/></resources>
        <constraints>
          <rsc_location id='home' rsc='live' node='a' score='100'/>
          <rsc_colocation id='apart' rsc='spare' with-rsc='live' score='-INFINITY'/>
        </constraints></configuration></cib>
        """;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-import-test-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    [Trait("Run", "long")]
    public async Task Generated_files_are_placed_alike_except_for_ties()
    {
        int count = int.Parse(Environment.GetEnvironmentVariable("QUORATE_TEST_CIBS") ?? "30", CultureInfo.InvariantCulture);
        List<string> failures = [];

        foreach (int seed in Enumerable.Range(1, count))
        {
            string text = new RandomCib(seed).Create();
            CibDocument cib = CibDocument.Parse(text, DateTimeOffset.UnixEpoch);
            PacemakerImport import = PacemakerImport.Of(cib, null);
            (_, _, List<string> lines) =
                await new PlacementComparison(cib, import.Configuration!, import.Services, Simulator).CompareAsync(default);
            lines.AddRange(import.Report.Findings.Where(finding => finding.Kind == FindingKind.Refused).Select(finding => $"{finding}"));
            failures.AddRange(lines.Count == 0 ? [] : [$"seed {seed}: {string.Join("\n  ", lines)}\n{text.ReplaceLineEndings("")}"]);
        }

        Assert.True(failures.Count == 0, $"{failures.Count} of {count} differ:\n{string.Join('\n', failures.Take(20))}");
    }

    [Fact]
    public async Task Verify_prints_a_real_difference()
    {
        CommandEnd end = await ImportAsync(await WriteAsync(Rivals), "--verify");

        Assert.Equal(1, end.Code);
        Assert.Contains("placement: a down: live: Pacemaker b, Quorate stopped", end.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("placement: all nodes up", end.Error, StringComparison.Ordinal);
        Assert.Contains("<cluster ", end.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Json_has_the_configuration_and_the_findings()
    {
        CommandEnd end = await ImportAsync(await WriteAsync(Rivals), "--json");

        JsonNode result = JsonNode.Parse(end.Output)!;
        Assert.Equal((1, ""), (end.Code, end.Error));
        Assert.Contains("colocate=\"never\"", (string?)result["configuration"], StringComparison.Ordinal);
        Assert.Contains(result["findings"]!.AsArray(), finding => $"{finding!["kind"]} {finding["id"]}" == "difference apart");
    }

    [Fact]
    public async Task A_compressed_scheduler_input_is_read()
    {
        string plain = await WriteAsync(Rivals);
        BZip2.Compress(File.OpenRead(plain), File.Create($"{plain}.bz2"), isStreamOwner: true, level: 1);

        Assert.Contains("<service name=\"spare\"", (await ImportAsync($"{plain}.bz2")).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("primitive app Dummy", "cibadmin --query")]
    [InlineData("BZh91AY&SY", "damaged")]
    [InlineData("", "Root element is missing")]
    [InlineData("<cluster name='rgmanager'/>", "there is no <configuration>")]
    [InlineData("<cib><configuration><nodes/></configuration></cib>", "names no cluster node")]
    [InlineData("<!DOCTYPE cib [<!ENTITY a 'b'>]><cib/>", "DTD is prohibited")]
    public async Task An_unreadable_file_gives_no_output(string text, string error)
    {
        CommandEnd end = await ImportAsync(await WriteAsync(text));

        Assert.Equal((3, ""), (end.Code, end.Output));
        Assert.Contains(error, end.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_does_not_fit_into_memory_is_refused()
    {
        string file = await WriteAsync($"<cib>{string.Concat(Enumerable.Repeat("<a b='c'/>", 400_000))}</cib>");
        Dictionary<string, string> heap = new() { ["DOTNET_GCHeapHardLimit"] = "0x3000000" };

        CommandEnd end = await CommandProcess.RunAsync(heap, "import", "pacemaker", file);

        Assert.Equal((3, ""), (end.Code, end.Output));
        Assert.Contains("too large for the 48 MiB", end.Error, StringComparison.Ordinal);
    }

    private async Task<string> WriteAsync(string text)
    {
        string file = Path.Combine(_directory.FullName, "cib.xml");
        await File.WriteAllTextAsync(file, text);
        return file;
    }

    private static Task<CommandEnd> ImportAsync(params string[] words) => CommandProcess.RunAsync(["import", "pacemaker", .. words]);
}
