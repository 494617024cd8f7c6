using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Quorate.Contracts;

namespace Quorate.Hosting.Fencing;

/// <summary>Runs fence agents with a time limit, passing options as <c>name=value</c> lines on standard input.</summary>
/// <param name="directories">Searched in order for an agent.</param>
public sealed class FenceAgentRunner(IReadOnlyList<string> directories)
{
    private const int ExitDone = 0;
    private const int ExitOff = 2;
    private const int DetailLengthMax = 300;
    private const int DetailLinesMax = 3;
    private const int OutputCharactersMax = 256 * 1024;

    /// <summary>How long a killed agent's output may take to end: a child that it left may hold the pipe open.</summary>
    private static readonly TimeSpan LastWordsMax = TimeSpan.FromSeconds(1);

    /// <summary>If set, actions run under the <see cref="ReplicaAccount"/> with this home directory.</summary>
    internal string? ReplicaHome { get; init; }

    /// <summary>The path of an agent; null if it is not installed.</summary>
    public string? Find(string agent) => directories.Select(directory => Path.Combine(directory, agent)).FirstOrDefault(File.Exists);

    /// <summary>Runs one action for a node, and masks the value of every option in the agent's output.</summary>
    public Task<FenceAgentExit> RunAsync(
        string agent, string action, NodeName node, IReadOnlyDictionary<string, string> options, TimeSpan timeout,
        CancellationToken cancellation)
    {
        return RunAsync(agent, action, node, options, MaskAll, timeout, cancellation);

        string MaskAll(string output) => options.Values.Select(value => value.Trim()).Where(value => value.Length > 0)
            .OrderByDescending(value => value.Length)
            .Aggregate(output, (text, value) => text.Replace(value, "****", StringComparison.Ordinal));
    }

    /// <summary>Runs one action for a node. Cancellation kills the agent and is reported in the result, like a timeout.</summary>
    /// <remarks><paramref name="mask"/> removes secrets from the output before it is shortened, so that no part of one remains.</remarks>
    public async Task<FenceAgentExit> RunAsync(
        string agent, string action, NodeName node, IReadOnlyDictionary<string, string> options, Func<string, string> mask,
        TimeSpan timeout, CancellationToken cancellation)
    {
        if (Find(agent) is not { } program)
        {
            return new(null, $"no {agent} in {string.Join(", ", directories)}; install it there (Debian: fence-agents)");
        }

        if (options.FirstOrDefault(option => option.Value.AsSpan().ContainsAny('\n', '\r')) is { Key: { } broken })
        {
            return new(null, $"option {broken} holds a line break");
        }

        string input = $"action={action}\n" + (options.ContainsKey("nodename") ? "" : $"nodename={node}\n")
            + string.Concat(options.Select(option => $"{option.Key}={option.Value}\n"));
        string[] command = [.. ReplicaHome is null ? [] : ReplicaAccount.CommandPrefix(ReplicaHome), program];
        return await TryRunAsync(new ProcessStartInfo(command[0], command[1..]), input, mask, timeout, cancellation);
    }

    internal static async Task<FenceAgentExit> TryRunAsync(
        ProcessStartInfo start, string input, Func<string, string> mask, TimeSpan timeout, CancellationToken cancellation,
        int? outputMax = null)
    {
        try
        {
            return await ExecuteAsync(start, input, mask, timeout, outputMax ?? OutputCharactersMax, cancellation);
        }
        catch (Win32Exception failure)
        {
            return new(null, failure.Message);
        }
    }

    private static async Task<FenceAgentExit> ExecuteAsync(
        ProcessStartInfo start, string input, Func<string, string> mask, TimeSpan timeout, int outputMax, CancellationToken cancellation)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        // The settings of this service hold passwords of the bus and the database; an agent has no use for them.
        foreach (string variable in start.Environment.Keys.Where(name => name.StartsWith("Quorate", StringComparison.OrdinalIgnoreCase)).ToList())
        {
            start.Environment.Remove(variable);
        }

        string mark = Guid.NewGuid().ToString("N");
        start.Environment[FenceRunProcesses.Variable] = mark;
        // Python's warnings about the agents' own code would hide the cause of a failure.
        start.Environment["PYTHONWARNINGS"] = "ignore::DeprecationWarning";
        FenceRunProcesses all = new(mark);
        using Process process = Process.Start(start) ?? throw new Win32Exception($"{start.FileName} was not started");
        Task<string> output = TailAsync(process.StandardOutput, outputMax);
        Task<string> error = TailAsync(process.StandardError, OutputCharactersMax);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        bool isInTime = true;
        try
        {
            await FeedAsync(process, input, limit.Token);
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            isInTime = false;
        }

        // Whatever the agent left behind could still act on the device while the next step does, or on the node's next life.
        string left = await all.EndAllAsync() ? "" : "; some of its processes are blocked in the kernel and may still be running";
        if (!isInTime)
        {
            string reason = cancellation.IsCancellationRequested ? "cancelled" : $"killed after {timeout.TotalSeconds:0} s";
            return new(null, reason + left) { WasKilled = true };
        }

        string printed = await EndAsync(output);
        string detail = LastWords(await EndAsync(error), printed, mask) + left;
        string prefix = process.ExitCode is ExitDone or ExitOff ? "" : $"exit status {process.ExitCode}{(detail.Length == 0 ? "" : ": ")}";
        return new(process.ExitCode, prefix + detail) { Output = printed };
    }

    private static async Task FeedAsync(Process process, string input, CancellationToken cancellation)
    {
        try
        {
            await process.StandardInput.WriteAsync(input.AsMemory(), cancellation);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // It ended, or closed its input, without reading all; its exit status says what that means.
        }
    }

    /// <summary>The end of a stream; whatever comes before it is read and forgotten, so that nothing an agent prints can fill the memory.</summary>
    private static async Task<string> TailAsync(StreamReader stream, int charactersMax)
    {
        StringBuilder tail = new();
        char[] block = new char[4096];
        int length;
        while ((length = await stream.ReadAsync(block)) > 0)
        {
            tail.Append(block, 0, length);
            if (tail.Length > 2 * charactersMax)
            {
                tail.Remove(0, tail.Length - charactersMax);
            }
        }

        return tail.ToString();
    }

    private static async Task<string> EndAsync(Task<string> stream)
    {
        try
        {
            return await stream.WaitAsync(LastWordsMax);
        }
        catch (TimeoutException)
        {
            // A child of the agent lives on and holds the pipe; what it may still say does not matter.
            return "";
        }
    }

    /// <summary>
    /// The last lines that say something, without secrets. Debian's agents end with the advice to ask for help; what went wrong
    /// stands before it.
    /// </summary>
    private static string LastWords(string error, string output, Func<string, string> mask) =>
        FenceText.Plain(mask(Last(error) is { Length: > 0 } complaint ? complaint : Last(output)), DetailLengthMax);

    private static string Last(string text) =>
        string.Join(" / ", text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).TakeLast(DetailLinesMax));
}
