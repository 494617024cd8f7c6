using System.Diagnostics;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Agents;

/// <summary>A real systemd that knows only the units of one test. The node's guard uses it instead of the machine's.</summary>
internal sealed class UserSystemd(ExecutingNode node) : IAsyncDisposable
{
    private Process? _process;

    private string Program => $"{node.Root}/agents/systemctl";

    /// <summary>Writes a unit file. The lines begin in the section <c>[Unit]</c>.</summary>
    public void Unit(string name, params string[] lines) => File.WriteAllLines(
        $"{Directory.CreateDirectory($"{node.Root}/units").FullName}/{name}", ["[Unit]", "DefaultDependencies=no", .. lines]);

    public Task StartAsync()
    {
        AgentFile.Write(Program, $"#!/bin/sh\nXDG_RUNTIME_DIR={node.Root}/run exec /usr/bin/systemctl --user \"$@\"");
        string script = Path.Combine(AppContext.BaseDirectory, "Agents", "user-systemd.sh");
        _process = Process.Start(new ProcessStartInfo("/bin/sh", [script, node.Root]) { RedirectStandardInput = true });
        return node.UntilAsync(() => File.Exists($"{node.Root}/run/systemd/private"), "systemd listens");
    }

    /// <summary>Runs systemctl, which must succeed, and returns its output.</summary>
    public string Run(string arguments)
    {
        using Process process = Process.Start(new ProcessStartInfo(Program, arguments) { RedirectStandardOutput = true })!;
        Assert.True(process.WaitForExit(ExecutingNode.Patience) && process.ExitCode == 0, $"systemctl {arguments} failed");
        return process.StandardOutput.ReadToEnd();
    }

    /// <summary>The sorted names of the active units that match a pattern.</summary>
    public string Active(string pattern) => string.Join(' ', Run($"list-units --plain --no-legend --state=active,activating {pattern}")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0]).Order(StringComparer.Ordinal));

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            // Without systemd, the guard would try to verify its last stops until the deadline.
            AgentFile.Write(Program, "#!/bin/sh\necho ActiveState=inactive");
            _process.StandardInput.Close();
            await _process.WaitForExitAsync().WaitAsync(ExecutingNode.Patience);
            _process.Dispose();
        }
    }
}
