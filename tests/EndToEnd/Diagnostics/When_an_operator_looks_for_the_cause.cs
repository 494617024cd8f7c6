using System.Text.RegularExpressions;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Diagnostics;

/// <summary>Source: docs/runbooks.md. The steps share one lab because starting it takes longest.</summary>
[Trait("Level", "2")]
public sealed class When_an_operator_looks_for_the_cause : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-cause-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Message", "1352")]
    public async Task Each_kind_of_failure_is_explained_even_after_the_node_and_the_schedulers_died()
    {
        await WriteFilesAsync();
        await using Lab lab = await Lab.UpInAsync(
            Directory.CreateTempSubdirectory("quorate-e2e-"), new Dictionary<string, string?>(),
            ["--config", $"{_directory}/cluster.conf", "--ttl", $"{Lab.TtlMilliseconds}"]);
        await ExpectAsync(lab, "doctor", "cannot start on n1: .*app is not executable");
        (await lab.ProgramAsync("/bin/chmod", "+x", $"{_directory}/app")).MustSucceed();
        (await lab.QuorateAsync("doctor")).MustSucceed();

        foreach (string service in (string[])["bind", "slow", "sick", "busy"])
        {
            await lab.QuorateAsync("enable", service);
        }

        await ExpectAsync(lab, "status", "service:bind .*script:bind.*address already in use");
        await ExpectAsync(lab, "events --service bind", "#1352: service:bind on n1: .*address already in use");
        await ExpectAsync(lab, "why slow", @"^Failure: on n1, start of script:slow timed out.*\n +stdout\| waiting for a lock");
        await ExpectAsync(lab, "status sick", @"script:sick +started +\d+ s ago +0");
        await ExpectAsync(lab, "logs sick", @"stdout\| listening");
        File.Delete($"{_directory}/sick.n1");
        await ExpectAsync(lab, "why sick", @"^Failure: on n1, status of script:sick returned exit code 3.*\n +stdout\| no process");
        await ExpectAsync(lab, "status sick", "script:sick +stopped +- +1 status");
        await lab.QuorateAsync("stop", "busy");
        await ExpectAsync(lab, "why busy", @"(?s)^Failure: on n1, stop of script:busy.*stderr\| device busy.*--confirm-stopped n1");
        Assert.Equal(2, (await lab.QuorateAsync("doctor")).ExitCode);
        await ExpectAsync(lab, "logs bnid", "did you mean service:bind");

        foreach (string process in (string[])["n1", "scheduler1", "scheduler2"])
        {
            await lab.RunAsync("kill", process);
        }

        Assert.DoesNotContain("hunter2", await File.ReadAllTextAsync(lab.FileCalled("log/n1.log")), StringComparison.Ordinal);
        await lab.RunAsync("start", "scheduler1");
        await ExpectAsync(
            lab, "why bind", @"(?s)^Failure: on n1, start of script:bind returned exit code 1.*password=\*\*\*.*\| bind: address already");
    }

    private static Task ExpectAsync(Lab lab, string command, string pattern) => lab.WaitAsync(
        $"quorate {command} matches {pattern}",
        async () =>
        {
            ProcessRun run = await lab.QuorateAsync(command.Split(' '));
            Assert.DoesNotMatch(@"hunter2|\e", run.Output);
            return Regex.IsMatch(run.Output + run.Error, pattern);
        },
        LabStory.StepTimeout);

    private async Task WriteFilesAsync()
    {
        await File.WriteAllTextAsync($"{_directory}/app", $"""
            #!/bin/sh
            running={_directory}/$1.$(uname -n)
            case $1.$2 in
              bind.start) seq 30000 >&2; printf 'password=hunter2\n\033[31mbind: address already in use\n' >&2; exit 1 ;;
              slow.start) echo waiting for a lock; sleep 60 ;;
              busy.stop) echo device busy, password=hunter2 >&2; exit 1 ;;
              *.start) touch "$running"; echo listening ;;
              *.stop) rm -f "$running" ;;
              *.status) [ -e "$running" ] && exit; echo no process; exit 3 ;;
            esac
            """);
        await File.WriteAllTextAsync($"{_directory}/cluster.conf", $"""
            <cluster name="cause" config_version="1">
              <clusternodes>
                <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
              </clusternodes>
              <rm status_poll_interval="1">
                <failoverdomains><failoverdomain name="d" restricted="1"><failoverdomainnode name="n1"/></failoverdomain></failoverdomains>
                {Service("bind")}{Service("slow", timeout: 2)}{Service("sick")}{Service("busy")}
              </rm>
            </cluster>
            """);
    }

    private string Service(string name, int timeout = 30) => $"""
        <service name="{name}" domain="d" autostart="0" recovery="disable">
          <script name="{name}" file="{_directory}/app {name}">
            <action name="status" depth="*" interval="1"/><action name="start" timeout="{timeout}"/>
          </script>
        </service>
        """;
}
