using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Hosting.Crashing;

namespace Quorate.Tests.Unit.House;

/// <summary>Checks the built programs. The runtime loads only the libraries that a program's <c>deps.json</c> lists.</summary>
public sealed class When_the_programs_are_built
{
    private const string Driver = "(?i)npgsql|postgres|sqlite";

    [Theory]
    [InlineData("quorate-executor", false)]
    [InlineData("quorate-rmtab", false)]
    [InlineData("quorate-guard", false)]
    [InlineData("quorate-client", false)]
    [InlineData("quorate-scheduler", true)]
    [InlineData("quorate-quorum", true)]
    public void Only_the_control_plane_has_a_database_driver(string program, bool hasDriver) =>
        Assert.Equal(hasDriver, Libraries(program).Any(library => Regex.IsMatch(library, Driver)));

    [Theory]
    [InlineData("quorate-client")]
    [InlineData("quorate-guard")]
    public void A_native_program_links_only_code_that_the_AOT_analyzers_check(string program)
    {
        string[] libraries =
            [.. Libraries(program).Except(["System.CommandLine", "Spectre.Console", "Tmds.DBus.Protocol", "Microsoft.NET.ILLink.Tasks"])];

        Assert.Contains(program, libraries);
        Assert.All(libraries, library => Assert.Contains(
            Assembly.Load(library).GetCustomAttributes<AssemblyMetadataAttribute>(),
            mark => mark is { Key: "IsAotCompatible", Value: "True" }));
    }

    [Theory]
    [InlineData("quorate-client")]
    [InlineData("quorate-guard")]
    [InlineData("quorate-machine")]
    public void A_native_program_is_tested_without_reflection_in_JSON_and_without_the_web_framework(string program)
    {
        JsonNode? options = Read($"{program}.runtimeconfig.json")["runtimeOptions"];

        Assert.False((bool?)options?["configProperties"]?["System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault"]);
        Assert.Equal("Microsoft.NETCore.App", (string?)options?["framework"]?["name"]);
    }

    [Fact]
    public void No_shipped_assembly_can_inject_a_fault()
    {
        Type[] shipped = [.. Libraries("quorate").Where(library => library.StartsWith("quorate", StringComparison.OrdinalIgnoreCase))
            .Where(library => !library.EndsWith(".Reference", StringComparison.Ordinal)) // the SDK lists some projects twice
            .SelectMany(library => Assembly.Load(library).GetTypes())];
        Type[] seams = [typeof(ICrashPoint), shipped.Single(type => type.Name == "IOperationInterceptor")];

        var implementations = shipped.Where(type => type.IsClass && seams.Any(type.IsAssignableTo)).Select(type => type.Name);

        Assert.Equal(["NoCrashPoint"], implementations);
    }

    private static IEnumerable<string> Libraries(string program) =>
        Assert.IsType<JsonObject>(Read($"{program}.deps.json")["libraries"]).Select(library => library.Key.Split('/')[0]);

    private static JsonObject Read(string file) =>
        Assert.IsType<JsonObject>(JsonNode.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, file))));
}
