using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Agents;

/// <summary>Real interpreters. Source: docs/recovery.md.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_a_script_breaks_while_its_resource_runs
{
    [Fact]
    public async Task Its_exit_status_is_no_proof_of_a_stop()
    {
        await using ExecutingNode node = new();
        StopScenario service = await PrepareAsync(node, "#!/bin/sh");
        await service.SucceedAsync(NodeAction.Start);
        string[] faults =
        [
            "#!/bin/sh\necho checking\nfi", "#!/bin/bash\necho checking\nif true; then", "#!/usr/bin/python3\ndef",
            "#!/usr/bin/python3\nimport quorate_absent", "#!/bin/sh\n. /quorate-absent", "#!/bin/bash\nquorate-absent || exit 3",
            "#!/bin/bash\nset -e\n. /quorate-absent", "#!/usr/bin/python3\nopen('/quorate-absent')",
            $"#!/bin/sh\nXDG_RUNTIME_DIR={node.Root} exec systemctl --user is-active app",
        ];

        foreach (string fault in faults)
        {
            AgentFile.Write($"{node.Root}/tool", fault);
            Assert.Equal((fault, null), (fault, (await service.RunAsync(NodeAction.Probe)).IsRunning));
        }

        foreach (string edit in new[] { "exit 1", "[ $1 = stop ] || quorate-absent" })
        {
            AgentFile.Write($"{node.Root}/init", $"#!/bin/sh\n{edit}");
            Assert.Equal((edit, OperationOutcome.Failed), (edit, (await service.RunAsync(NodeAction.Stop)).Outcome));
        }

        AgentFile.Write($"{node.Root}/init", "#!/bin/sh\n[ $1 = stop ]");
        await service.SucceedAsync(NodeAction.Stop);
    }

    [Fact]
    public async Task Missing_software_and_a_crashed_daemon_still_count_as_stopped()
    {
        await using ExecutingNode node = new();
        StopScenario service = await PrepareAsync(node, "#!/bin/sh\nquorate-absent || exit 1");

        Assert.False((await service.RunAsync(NodeAction.Probe)).IsRunning);
        Assert.Equal(OperationOutcome.Failed, (await service.RunAsync(NodeAction.Start)).Outcome);
        await service.SucceedAsync(NodeAction.Stop);

        AgentFile.Write($"{node.Root}/tool", "#!/bin/sh\n[ $1 = start ] || kill -0 99999999");
        await service.SucceedAsync(NodeAction.Start);
        await service.SucceedAsync(NodeAction.Stop);

        AgentFile.Write($"{node.Root}/tool", $"#!/bin/bash\n[ $1 = start ] || read -r daemon <{node.Root}/app.pid");
        await service.SucceedAsync(NodeAction.Start);
        await service.SucceedAsync(NodeAction.Stop);

        // Without its pid file, kill gets no argument, for which the shell returns 2.
        AgentFile.Write($"{node.Root}/tool", $"#!/bin/sh\n[ $1 = start ] || kill -0 $(cat {node.Root}/pid)");
        await service.SucceedAsync(NodeAction.Start);
        await service.SucceedAsync(NodeAction.Stop);
    }

    [Fact]
    public async Task An_OCF_agent_that_has_lost_its_tool_does_not_verify_a_failed_stop()
    {
        await using ExecutingNode node = new();
        node.Agent("app", "case $1 in stop) quorate-absent ;; monitor) quorate-absent || exit 7 ;; esac");
        await node.StartAsync();
        StopScenario service = StopScenario.Of(node, "<ocf name='app' agent='test:app'/>");
        await service.SucceedAsync(NodeAction.Start);

        OperationEnded stop = await service.RunAsync(NodeAction.Stop);

        Assert.Equal(OperationOutcome.Failed, stop.Outcome);
    }

    private static async Task<StopScenario> PrepareAsync(ExecutingNode node, string tool)
    {
        AgentFile.Write($"{node.Root}/init", $"#!/bin/sh\n{node.Root}/tool $1");
        AgentFile.Write($"{node.Root}/tool", tool);
        await node.StartAsync();
        return StopScenario.Of(node, $"<script name='app' file='{node.Root}/init'><action name='stop' timeout='1'/></script>");
    }
}
