using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Session;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard;

/// <summary>Tracks which executor serves which incarnation. Used under the guard's lock.</summary>
/// <param name="isPermanent">True for a host that serves every incarnation (<c>--serve</c>).</param>
/// <param name="silence">Restarted when a waiting executor gets its incarnation.</param>
internal sealed class ExecutorAttachment(bool isPermanent, ExecutorSilence silence)
{
    private bool _awaitsHello;
    private GuardReport.Unproven? _block;

    public IExecutorConnection? Current { get; private set; }

    /// <summary>The executor that requested the ending in progress. It is alive, and has no lease to lose.</summary>
    public IExecutorConnection? Requester { get; set; }

    /// <summary>Set once an executor has reported this incarnation's lease, if only that there is none yet.</summary>
    public Signal TakenUp { get; private set; } = new();

    /// <summary>Set while the next incarnation cannot begin. The guard has no network, so it starts an executor to report that.</summary>
    public Signal Blocked { get; private set; } = new();

    public void Attach(IExecutorConnection connection, bool isServing)
    {
        (Current, _awaitsHello) = (connection, !isServing);
        if (_block is not null)
        {
            connection.Send(_block);
        }
    }

    public void Detach(IExecutorConnection connection) => Current = Current == connection ? null : Current;

    /// <summary>Records why the next incarnation cannot begin, and sends the reasons if they are new.</summary>
    public void Block(Incarnation incarnation, ImmutableArray<string> reasons)
    {
        if (_block?.Reasons.SequenceEqual(reasons) != true)
        {
            _block = new GuardReport.Unproven { Incarnation = incarnation, Reasons = reasons, BlocksJoining = true };
            Current?.Send(_block);
            Blocked.Set();
        }
    }

    /// <summary>An incarnation begins. An executor whose lease expired ends with the old one; any other continues.</summary>
    public void BeginIncarnation()
    {
        Current = isPermanent || _awaitsHello || Current == Requester ? Current : null;
        if (_awaitsHello)
        {
            silence.Heard();
        }

        (TakenUp, Blocked, _block, _awaitsHello, Requester) = (new(), new(), null, false, null);
    }
}
