using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Keeps a script that breaks while its resource runs from verifying the stop (rule S9).</summary>
internal sealed class ScriptCheck(AgentRunner runner)
{
    /// <summary>Each script's modification time when it last worked. It is null after a failed start or a verified stop.</summary>
    private readonly ConcurrentDictionary<(ServiceName, string), DateTime?> _working = new();

    /// <summary>Returns the result of an action, marked as unknown if it is a status that <see cref="ScriptFaults"/> rejects.</summary>
    public AgentResult Review(JournalEntry? journal, AgentInvocation run, AgentResult result)
    {
        if (!ScriptFaults.AppliesTo(run) || run.Action is not ("start" or "status" or "monitor") || result.End != AgentEnd.Exited
            || journal is not { StartEpoch: > 0, IsStopProven: false } || UnstartedResources.Contains(journal, run.Resource))
        {
            return result;
        }

        (ServiceName, string) key = (journal.Service, run.Resource);
        if (result.IsSuccess || run.Action == "start")
        {
            _working[key] = result.IsSuccess ? ModifiedAt(run) : null;
            return result;
        }

        bool hasStopped = journal.Missing.Contains(run.Resource);
        if ((_working.TryGetValue(key, out DateTime? worked) && worked is null)
            || AgentMeaning.Judge(run.Class, result, hasStopped) != ResourceRunState.NotRunning)
        {
            return result;
        }

        string? fault = ScriptFaults.Find(
            result, hasStopped,
            hasStorage: journal.Monitor.Any(other => other.Type is "Filesystem" or "bind-mount"
                || other.Type.EndsWith(".mount", StringComparison.Ordinal)),
            isEdited: worked is not null && worked != ModifiedAt(run));
        if (fault is null && hasStopped)
        {
            // The service may go on to stop something that the script needs, such as the container engine.
            _working[key] = null;
        }

        return fault is null ? result : result with { SystemState = SystemState.Unknown, Reason = fault };
    }

    private DateTime ModifiedAt(AgentInvocation run)
    {
        try
        {
            return runner.Find(run, out _) is { } file
                ? File.GetLastWriteTimeUtc(File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file)
                : DateTime.MinValue;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A script that has become unreadable counts as changed.
            return DateTime.MinValue;
        }
    }
}
