using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Executor.Service.Rolls;
using Quorate.Hosting.Fencing;

namespace Quorate.Tests.Integration.Maintenance;

/// <summary>The systemd of one machine. It runs the real script of a roll, but only when the test lets it.</summary>
internal sealed class RolledNode(string directory)
{
    private volatile string? _script;

    public ConcurrentQueue<string> Acts { get; } = new();

    public string Boot { get; set; } = "boot1";

    public bool IsRunningCommand => _script is not null;

    /// <summary>A new one each time, as after a restart of the executor.</summary>
    public RollRunner Runner => new(directory, Boot, RunAsync, NullLogger.Instance);

    public async Task FinishCommandAsync()
    {
        // A real sync would wait for the writes of all other tests.
        using Process shell = Process.Start("/bin/sh", ["-c", "sync() { :; }; . \"$0\"", _script!]);
        await shell.WaitForExitAsync();
        _script = null;
    }

    public void LoseCommand() => _script = null;

    private Task<FenceAgentExit> RunAsync(string[] words)
    {
        if (words is ["systemctl", "show", ..])
        {
            return Task.FromResult(new FenceAgentExit(0, "") { Output = IsRunningCommand ? "active\n" : "inactive\n" });
        }

        _script = words[0] == "systemd-run" ? words[^1] : _script;
        Acts.Enqueue(words[0] == "systemd-run" ? "run" : words[^1]);
        return Task.FromResult(new FenceAgentExit(0, ""));
    }
}
