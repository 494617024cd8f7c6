using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Service;
using Quorate.Tests.Integration.Quorum;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Fencing;

[Trait("Rule", "S6")]
[Trait("Level", "2")]
public sealed class When_a_guest_is_suspended : IDisposable
{
    private static readonly (string, string)[] Others = [("n1", "a"), ("n2", "b")];

    private readonly FenceSandbox _sandbox = new();
    private readonly ReplicaView _view = new();

    /// <summary>Debian's agent, with a shell in place of ssh and a script in place of virsh.</summary>
    [DebianFenceAgentsFact]
    [Trait("Message", "1123")]
    public async Task Fence_virsh_does_not_resume_it()
    {
        string ssh = $"{_sandbox.Root}/ssh";
        AgentFile.Write(ssh, $"#!/bin/sh\nPATH={_sandbox.Root}:$PATH PS1='[EXPECT]# ' exec sh -i\n");
        AgentFile.Write($"{_sandbox.Root}/virsh", $"#!/bin/sh\necho $1 >>{_sandbox.Root}/calls; echo shut off\n");
        _sandbox.Isolate("fence_virsh");
        await using QuorumReplica replica =
            await StartAsync("virsh", $"ip='127.0.0.1' username='root' identity_file='{ssh}' plug='n3' ssh_path='{ssh}'");

        MessageRaised raised = await replica.PassUntilHeardAsync<MessageRaised>(message => message.Number == 1123, Others);

        Assert.Contains("may be suspended", raised.Text, StringComparison.Ordinal);
        Assert.Equal(["domstate", "domstate"], _sandbox.Calls);
    }

    [Theory]
    [InlineData(true, "xvm status, xvm off, xvm status")]
    [InlineData(false, "xvm status, xvm off, xvm status, xvm on")]
    public async Task Only_a_guest_that_was_running_is_started(bool isSuspended, string calls)
    {
        _sandbox.Mock("xvm", FenceSandbox.Power);
        _sandbox.Set(isSuspended ? "xvm.off" : "xvm.on");
        await using QuorumReplica replica = await StartAsync("xvm", "");

        await replica.PassUntilAsync(() => _view.Membership?.Nodes[2].State == NodeState.Fenced && _view.Fencing.Claims.IsEmpty, Others);

        Assert.Equal(calls, string.Join(", ", _sandbox.Calls));
    }

    public void Dispose() => _sandbox.Dispose();

    private async Task<QuorumReplica> StartAsync(string agent, string options)
    {
        QuorumReplica replica = await QuorumReplica.StartAsync(
            """<fence><method><device name="host"/></method></fence>""",
            $"""
            <fence_daemon post_join_delay="0"/>
            <fencedevices><fencedevice name="host" agent="fence_{agent}" {options}/></fencedevices>
            """,
            _sandbox.Root, services => services.AddSingleton(_view));
        await replica.FormAsync();
        await replica.PassAsync(100);
        await replica.BeatAsync("n3", "c", beat => beat with { Promise = beat.Promise with { IsSelfFencing = false } });
        return replica;
    }
}
