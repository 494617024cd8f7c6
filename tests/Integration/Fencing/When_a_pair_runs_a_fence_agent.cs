using System.Collections.Immutable;
using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Hosting.Fencing;
using Quorate.Tests.Integration.Agents.Infrastructure;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Fencing;

/// <summary>A test of a device is run by the quorum replica, so the fence must find the same credentials.</summary>
[Trait("Rule", "S17")]
[Trait("Level", "2")]
public sealed class When_a_pair_runs_a_fence_agent : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("fence-").FullName;

    [SandboxFact("/usr/bin/setpriv")]
    public async Task It_runs_as_the_user_that_the_replica_has_now()
    {
        AgentFile.Write($"{_directory}/fence_user", "#!/bin/sh\necho $(id -u) $(id -g) $(cat ~/credentials 2>/dev/null)\n");
        await File.WriteAllTextAsync($"{_directory}/credentials", "tested");
        FenceAgentRunner runner = new([_directory]) { ReplicaHome = _directory };

        Assert.Equal("4711 4712 tested\n", await RunAsync(runner, owner: "4711:4712"));
        Assert.Equal("0 0\n", await RunAsync(runner, owner: "0:0"));
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private async Task<string> RunAsync(FenceAgentRunner runner, string owner)
    {
        using Process chown = Process.Start("chown", ["--recursive", owner, _directory]);
        await chown.WaitForExitAsync();
        FenceAgentExit exit = await runner.RunAsync(
            "fence_user", "off", new NodeName("peer"), ImmutableDictionary<string, string>.Empty, TimeSpan.FromMinutes(1), default);
        return exit.Code == 0 ? exit.Output : exit.Detail;
    }
}
