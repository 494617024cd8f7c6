using System.Diagnostics;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Agents;

/// <summary>A real systemd that knows only the units of one test. It and the node's guard share a private /run.</summary>
internal sealed class UserSystemd : IAsyncDisposable
{
    private readonly ExecutingNode _node;
    private Process? _process;

    public UserSystemd(ExecutingNode node)
    {
        _node = node;
        Directory.CreateDirectory($"{node.Root}/run/systemd/system");
        Directory.CreateDirectory(Units);
        AgentFile.Write(Program, $"""
            #!/bin/sh
            HOME={node.Root} XDG_CONFIG_HOME={node.Root}/.config XDG_RUNTIME_DIR={node.Root}/run exec /usr/bin/systemctl --user "$@"
            """);
        AgentFile.Write($"{node.Root}/guard", $"""
            #!/bin/sh
            exec unshare --mount sh -c 'mount --bind {node.Root}/run /run && exec "$@"' sh {node.GuardFile} "$@"
            """);
        node.GuardFile = $"{node.Root}/guard";
    }

    /// <summary>The directory of the unit files.</summary>
    public string Units => $"{_node.Root}/.config/systemd/user";

    private string Program => $"{_node.Root}/agents/systemctl";

    /// <summary>Writes a unit file. The lines begin in the section <c>[Unit]</c>.</summary>
    public void Unit(string name, params string[] lines) =>
        File.WriteAllLines($"{Units}/{name}", ["[Unit]", "DefaultDependencies=no", .. lines]);

    public Task StartAsync()
    {
        string script = Path.Combine(AppContext.BaseDirectory, "Agents", "user-systemd.sh");
        _process = Process.Start(new ProcessStartInfo("/bin/sh", [script, _node.Root]) { RedirectStandardInput = true });
        return _node.UntilAsync(() => File.Exists($"{_node.Root}/run/systemd/private"), "systemd listens");
    }

    /// <summary>Runs systemctl, which must succeed, and returns its output.</summary>
    public string Run(string arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(Program, arguments) { RedirectStandardOutput = true })!;
        Assert.True(process.WaitForExit(ExecutingNode.Patience) && process.ExitCode == 0, $"systemctl {arguments} failed");
        return process.StandardOutput.ReadToEnd();
    }

    public string Show(string unit, string property) => Run($"show --value --property={property} {unit}").Trim();

    /// <summary>The sorted names of the active units that match a pattern.</summary>
    public string Active(string pattern) => string.Join(' ', Run($"list-units --plain --no-legend --state=active,activating {pattern}")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0]).Order(StringComparer.Ordinal));

    /// <summary>Also ends the node, whose guard needs systemd to verify its last stops.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await _node.DisposeAsync();
        }
        finally
        {
            if (_process is not null)
            {
                _process.StandardInput.Close();
                await _process.WaitForExitAsync().WaitAsync(ExecutingNode.Patience);
                _process.Dispose();
            }
        }
    }
}
