using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Session;

namespace Quorate.Executor.Guard;

/// <summary>Why the next incarnation cannot begin. The guard has no network, so it starts an executor early to report this.</summary>
/// <remarks>Used under the guard's gate, except for <see cref="Reported"/>.</remarks>
internal sealed class JoinBlock
{
    private volatile TaskCompletionSource _reported = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private GuardReport.Unproven? _report;

    /// <summary>Completes when there is a reason to report.</summary>
    public Task Reported => _reported.Task;

    /// <summary>Records the reasons, and sends them if they are new.</summary>
    public void Set(Incarnation incarnation, ImmutableArray<string> reasons, ExecutorSession? session)
    {
        if (_report?.Reasons.SequenceEqual(reasons) != true)
        {
            _report = new GuardReport.Unproven { Incarnation = incarnation, Reasons = reasons, BlocksJoining = true };
            SendTo(session);
            _reported.TrySetResult();
        }
    }

    /// <summary>Sends the current reasons, if there are any.</summary>
    public void SendTo(ExecutorSession? session)
    {
        if (_report is not null)
        {
            session?.Send(_report);
        }
    }

    /// <summary>The next incarnation begins.</summary>
    public void Clear() => (_report, _reported) = (null, new(TaskCreationOptions.RunContinuationsAsynchronously));
}
