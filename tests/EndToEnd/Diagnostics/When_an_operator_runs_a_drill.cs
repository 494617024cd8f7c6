using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Diagnostics;

/// <summary>Source: docs/doctor.md and docs/fencing.md.</summary>
[Collection(FencedLabCollection.Name)]
[Trait("Run", "long")]
[Trait("Story", "three/broken-drill")]
public sealed class When_an_operator_runs_a_drill(FencedLab shared)
{
    [Fact]
    public async Task It_finds_a_missing_file_and_a_broken_device_and_leaves_the_service_where_it_was()
    {
        await shared.BeginStoryAsync();
        Lab lab = shared.Lab;
        string app = lab.FileCalled("app");
        await File.WriteAllTextAsync(app, """
            #!/bin/sh
            case $1 in
              start) cat "$0.key.$(uname -n)" && touch "$0.on.$(uname -n)" ;;
              stop) rm -f "$0.on.$(uname -n)" ;;
              status) [ -e "$0.on.$(uname -n)" ] || exit 3 ;;
            esac
            """);
        (await lab.ProgramAsync("/bin/chmod", "+x", app)).MustSucceed();
        Array.ForEach(["app.key.n1", "app.key.n2", "unplugged"], lab.Touch);
        await RunAsync(0, "service add app autostart=0");
        await RunAsync(0, $"resource add app script file={app}");
        await RunAsync(0, "enable app --node n1");

        Assert.Matches("(?s)OK: move service:app to n2: paused.*FAILED: move service:app to n3: .*app.key.n3",
            await RunAsync(1, "drill --yes app"));
        await RunAsync(0, "wait app --node n1 --timeout 0");
        lab.Touch("app.key.n3"); // The drain below may choose either node.

        await RunAsync(0, $"device add third fence_lab lab={lab.FileCalled("")} broken={lab.FileCalled("unplugged")} --nodes n1");
        Assert.Matches("n1 +third +third +fence_lab", await RunAsync(0, "device list"));
        Assert.Matches("FAILED: check that n1 can be fenced: .*third", await RunAsync(1, "drill --yes --fence n1"));
        await RunAsync(1, "device test");
        await RunAsync(0, "device remove third");
        await RunAsync(0, "device test");

        Assert.Matches("(?s)OK: fence n1.*a new boot.*OK: undrain n1", await RunAsync(0, "drill --yes --fence n1"));
        await RunAsync(0, "wait app --node n1 --timeout 0");
        await RunAsync(0, "service remove app");
        await lab.AssertNeverTwoOwnersAsync();

        async Task<string> RunAsync(int code, string command)
        {
            ProcessRun run = await lab.QuorateAsync(command.Split(' '));
            Assert.True(run.ExitCode == code, $"{command}: {run.ExitCode}\n{run.Output}{run.Error}");
            return run.Output;
        }
    }
}
