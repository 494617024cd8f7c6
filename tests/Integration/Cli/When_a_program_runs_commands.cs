using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Tests.Integration.Scheduler;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Cli;

/// <summary><c>config apply</c> and <c>--json</c> against a scheduler, as a shell runs them.</summary>
[Trait("Level", "2")]
public sealed class When_a_program_runs_commands() : A_scheduler(null), IDisposable
{
    private const string Web = """<service name="web" domain="order"><script name="x" file="/x"/></service>""";
    private const string Mail = """<service name="mail"/>""";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public async Task A_file_from_version_control_corrects_an_edit_and_then_changes_nothing()
    {
        await StartAsync(Web);
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        await File.WriteAllTextAsync(_file, Configurations.Text(1, Web, Mail));

        JsonElement edit = await JsonAsync(0, "resource", "set", "web", "x", "file=/y");
        JsonElement dry = await JsonAsync(0, "config", "apply", _file, "--auto-version", "--dry-run");
        JsonElement real = await JsonAsync(0, "config", "apply", "--wait", _file, "--auto-version", "--strict", "--if-version", "2");
        ServiceState mail = (await Cluster.GetAsync("mail")).State;
        CommandEnd again = await CommandProcess.RunProgramAsync(
            "/bin/sh", new() { ["QUORATE_API"] = $"{Cluster.First.Http.BaseAddress}" },
            "-c", "\"$0\" config apply - --auto-version --wait --json <\"$1\"", Programs.Client, _file);

        JsonElement[] results = [edit, dry, real, JsonElement.Parse(again.Output)];
        Assert.Equal(["True 2", "True 3", "True 3", "False 3"],
            results.Select(result => $"{Field(result, "changed")} {Field(result, "version")}"));
        Assert.Equal(["service:web", "service:mail"],
            real.GetProperty("services").EnumerateArray().Select(service => Field(service, "name")));
        Assert.Equal((0, ServiceState.Started), (again.Code, mail));
    }

    [Theory]
    [InlineData(true, "30", 1)]
    [InlineData(false, "2", 3)]
    public async Task Waiting_fails_for_a_service_that_does_not_start(bool responds, string seconds, int code)
    {
        await StartAsync(Web);
        await Cluster.FormAsync(executor => executor.Answer = order => order is not { Service.Name: "mail", Action: NodeAction.Start }
            ? ExecutorDouble.Succeed(order)
            : responds ? ExecutorDouble.Fail(order) : null);
        await File.WriteAllTextAsync(_file, Configurations.Text(2, Web, Mail));

        JsonElement result = await JsonAsync(code, "config", "apply", _file, "--force", "--wait", seconds);

        Assert.Equal(("True", "False"), (Field(result, "changed"), Field(result.GetProperty("rollout"), "isComplete")));
    }

    [Fact]
    public async Task Each_kind_of_command_prints_one_json_value()
    {
        await StartAsync(Web);
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        await File.WriteAllTextAsync(_file, Configurations.Text(2, Web));

        Assert.Equal("n2", Field(await JsonAsync(0, "relocate", "web", "--node", "n2"), "owner"));
        Assert.NotEqual("0", Field(await JsonAsync(1, "enable", "unknown"), "code"));
        Assert.NotEmpty(Field(await JsonAsync(0, "drain", "n3", "--no-wait"), "operation"));
        Assert.Equal(0, (await JsonAsync(0, "fence", "log")).GetArrayLength());
        Assert.Equal("Q1021", Field((await JsonAsync(1, "validate", _file)).GetProperty("findings")[0], "code"));
        Assert.Equal("10000", Field(await JsonAsync(0, "timing", _file), "ttlMilliseconds"));
        Assert.Equal("1066", Field((await JsonAsync(0, "explain", "Q1066"))[0], "number"));
        await File.WriteAllTextAsync(_file, "");
        Assert.NotEmpty(Field(await JsonAsync(0, "token", "new", "--role", "observer", "--name", "a", "--file", _file), "token"));
    }

    [Theory]
    [InlineData("validate", 3)]
    [InlineData("simulate", 1)]
    [InlineData("config diff", 3)]
    [InlineData("config apply", 1)]
    public async Task A_file_above_the_limit_is_refused_before_it_is_sent(string command, int code)
    {
        await File.WriteAllTextAsync(_file, Configurations.Text(2, Web).PadRight(ConfigurationLimits.TextLengthMax + 1));

        CommandEnd end = await CommandProcess.RunAsync([.. command.Split(' '), _file]);

        Assert.Equal(code, end.Code);
        Assert.Contains(ConfigurationLimits.TooLarge, end.Error, StringComparison.Ordinal);
    }

    private static string Field(JsonElement result, string name) => result.GetProperty(name).ToString();

    private async Task<JsonElement> JsonAsync(int code, params string[] words)
    {
        CommandEnd end = await CommandProcess.RunAsync(Cluster.First.Http.BaseAddress, [.. words, "--json"]);
        Assert.True(end.Code == code, $"{string.Join(' ', words)}: exit {end.Code}\n{end.Output}{end.Error}");
        return JsonElement.Parse(end.Output);
    }
}
