using System.Net.Http.Json;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Access;

[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_an_observer_guesses_a_secret(BrokerWithUsers broker)
{
    private static readonly string[] Places = ["FENCE", "ADDRESS", "OPTION", "URL", "MARKED"];

    [Fact]
    public async Task A_simulation_responds_alike_to_the_right_guess_and_a_wrong_one()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using HttpClient admin = cluster.Connect(ApiRole.Operator, "admin"), reader = cluster.Connect(ApiRole.Observer, "reader");
        (await admin.PostAsJsonAsync("/api/config", new { text = Text(2), isForced = true })).EnsureSuccessStatusCode().Dispose();

        foreach (string place in Places)
        {
            Assert.Equal(await SimulateAsync(reader, Text(3)), await SimulateAsync(reader, Text(3, wrong: place)));
            Assert.NotEqual(await SimulateAsync(admin, Text(3)), await SimulateAsync(admin, Text(3, wrong: place)));
        }

        static string Unmarked(string text) => text.Replace("__masked=\"dsn\"", "", StringComparison.Ordinal);
        Assert.Equal(await SimulateAsync(reader, Unmarked(Text(3))), await SimulateAsync(reader, Unmarked(Text(3, wrong: "MARKED"))));
    }

    [Fact]
    public async Task A_password_reaches_the_configuration_from_a_file_or_standard_input()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using HttpClient admin = cluster.Connect(ApiRole.Operator, "admin");
        Dictionary<string, string> shell = new() { ["QUORATE_API"] = $"{admin.BaseAddress}", ["QUORATE_TOKEN"] = cluster.Tokens[^1] };
        string file = Path.Combine(broker.Root, "password");
        await File.WriteAllTextAsync(file, "\uFEFFfrom a=file\r\n");
        string[] add = ["device", "add", "bmc", "fence_dummy", "--nodes", "n1", "--force", "--secret"];

        CommandEnd mistaken = await CommandProcess.RunAsync(shell, [.. add, "password=hunter2"]);
        CommandEnd added = await CommandProcess.RunProgramAsync("/bin/sh", shell,
        [
            "-c", "printf 'one\\ntwo' | \"$@\"", "sh", Programs.Client,
            .. add, $"password={file}", "--secret", "community", "--secret", "token=-",
        ]);

        Assert.Equal((2, 0), (mistaken.Code, added.Code));
        Assert.DoesNotContain("hunter2", mistaken.Error, StringComparison.Ordinal);
        Assert.Contains(
            "password=\"from a=file\" community=\"one\" token=\"two\"",
            (await admin.GetFromJsonAsync<ConfigurationView>("/api/config"))?.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("typed\r", 3, "no response")]
    [InlineData("typed\u0003", 2, "interrupted")]
    public async Task A_prompt_shows_nothing_and_can_be_interrupted(string keys, int code, string text)
    {
        const string Terminal = """
            import os, pty, sys
            pid, terminal = pty.fork()
            if pid == 0:
                os.execv(sys.argv[2], sys.argv[2:])
            seen = b""
            while b"password: " not in seen:
                seen += os.read(terminal, 999)
            os.write(terminal, sys.argv[1].encode())
            try:
                while chunk := os.read(terminal, 999):
                    seen += chunk
            except OSError:
                print(seen.decode())
            sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
            """;

        CommandEnd end = await CommandProcess.RunProgramAsync(
            "/usr/bin/python3", new() { ["QUORATE_API"] = $"http://127.0.0.1:{FreePort.Find()}" },
            "-c", Terminal, keys, Programs.Client, "device", "set", "bmc", "--secret", "password");

        Assert.Equal(code, end.Code);
        Assert.Contains(text, end.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("typed", end.Output, StringComparison.Ordinal);
    }

    private static async Task<string> SimulateAsync(HttpClient http, string configuration)
    {
        using HttpResponseMessage response = await http.PostAsJsonAsync("/api/simulate", new { configuration });
        SimulationView view = (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<SimulationView>())!;
        return string.Join('\n', [.. view.Changes, .. view.Warnings, .. view.Services.Select(service => service.Action)]);
    }

    private static string Text(int version, string? wrong = null) => Places.Aggregate(
        $"""
        <cluster name="test" config_version="{version}">
          <clusternodes>
            <clusternode name="n1" nodeid="1"><fence><method name="1"><device name="bmc"/></method></fence></clusternode>
            <clusternode name="N2.b" nodeid="2" votes="0"/>
          </clusternodes>
          <fencedevices><fencedevice name="bmc" agent="fence_dummy" passwd="FENCE" ip="ADDRESS"/></fencedevices>
          <rm>
            <service name="web" autostart="0">
              <ocf agent="heartbeat:Dummy" name="app" options="user=a,password=OPTION,ro" url="amqp://app:URL@mq/"
                   dsn="MARKED" __masked="dsn"/>
            </service>
          </rm>
        </cluster>
        """,
        (text, place) => text.Replace(place, place == wrong ? "wrong" : "right", StringComparison.Ordinal));
}
