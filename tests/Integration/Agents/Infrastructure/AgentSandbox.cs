using System.Collections.Immutable;
using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Guard.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>Runs the agents of configured resources in private mount, network and PID namespaces, with an empty /srv and /run.</summary>
internal sealed class AgentSandbox : IDisposable
{
    private const string SearchPath = "/run/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private const string Setup = """
        mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /srv && mkdir /run/bin /run/lock && ip link set lo up && echo ready && read -r _
        """;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly List<string> _loopDevices = [];
    private readonly Process _holder = Process.Start(
        new ProcessStartInfo("unshare", ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-c", Setup])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;

    private ImmutableSortedDictionary<string, string>? _facts;

    public AgentSandbox() => Assert.Equal("ready", _holder.StandardOutput.ReadLine());

    /// <summary>The tree of a <c>service</c> or <c>vm</c> element.</summary>
    public static ResourceNode Tree(string service) => ClusterConfigurationReader.Read(
        "<cluster name='c' config_version='1'><clusternodes><clusternode name='n1' nodeid='1'/></clusternodes>"
            + $"<rm>{service}</rm></cluster>",
        ResourceTypeCatalog.BuiltIn).Configuration!.Services[0].Tree;

    public static ResourceNode Resource(string element) => Assert.Single(Tree($"<service name='s'>{element}</service>").Children);

    /// <summary>The resource as a release without replacement agents ran it.</summary>
    public static ResourceNode WithHeartbeatAgent(ResourceNode node) =>
        node with { Type = node.Type with { Agent = node.Type.Agent! with { ReplacedBy = null } } };

    /// <summary>Runs an action and asserts its exit code, and a part of its output.</summary>
    public void Expect(int exitCode, ResourceNode resource, string action, string message = "", int depth = 0, string node = "n1") =>
        Expect(exitCode, OnNode.Named(InvocationOf.Action(resource, action, depth)!, new NodeName(node)), message);

    public void Expect(int exitCode, AgentInvocation run, string message = "")
    {
        string? agent = new AgentLookup([AgentLookup.DefaultDirectory]).Find(run, out string problem);
        Assert.True(agent is not null, problem);
        IEnumerable<string> variables = run.Environment.Select(variable => $"{variable.Key}={variable.Value}")
            .Concat(AgentFacts.Variables(run with { Facts = _facts }));
        string output = Run(exitCode, [.. variables, "OCF_ROOT=/usr/lib/ocf", "HA_RSCTMP=/run", agent, run.Action]);
        _facts = AgentFacts.Read(run, output) ?? _facts;
        Assert.True(output.Contains(message, StringComparison.Ordinal), output);
    }

    /// <summary>Runs a script that must succeed, and returns its output.</summary>
    public string Shell(string script) => Run(0, ["bash", "-ec", script]);

    /// <summary>Puts a script before the real program in the search path.</summary>
    public void Mock(string program, string script) =>
        Shell($"cat >/run/bin/{program} <<'END'\n#!/bin/bash\n{script}\nEND\nchmod +x /run/bin/{program}");

    /// <summary>Replaces /etc by a copy, for an agent that changes it.</summary>
    public void UsePrivateEtc() => Shell("cp -a /etc /run/etc; mount --bind /run/etc /etc");

    public string LoopDevice()
    {
        _loopDevices.Add(Shell("image=$(mktemp -p /run); truncate -s 16M $image; losetup --find --show $image"));
        return _loopDevices[^1];
    }

    public void Dispose()
    {
        _loopDevices.ForEach(device => Shell($"losetup --detach {device}"));
        _holder.StandardInput.Close();
        _holder.WaitForExit(Limit);
        _holder.Dispose();
    }

    private string Run(int exitCode, string[] command)
    {
        // Output goes to a file, because background processes would keep a pipe open.
        using Process process = Process.Start("nsenter", [
            $"--target={_holder.Id}", "--mount", "--net", $"--pid=/proc/{_holder.Id}/ns/pid_for_children",
            "sh", "-c", "rm -f /run/output; exec env -i \"$@\" >/run/output 2>&1 </dev/null", "sh", $"PATH={SearchPath}", .. command]);
        Assert.True(process.WaitForExit(Limit), $"{command[^1]} timed out");
        string output = File.ReadAllText($"/proc/{_holder.Id}/root/run/output").Trim();
        Assert.True(process.ExitCode == exitCode, $"{command[^1]} returned {process.ExitCode}, expected {exitCode}: {output}");
        return output;
    }
}
