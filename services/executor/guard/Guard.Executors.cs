using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Guard.Session;

namespace Quorate.Executor.Guard;

/// <remarks>Which executor serves which incarnation.</remarks>
internal sealed partial class Guard
{
    private readonly JoinBlock _joinBlock = new();

    /// <summary>Who asked for the ending under way: it lives, and has no lease to lose.</summary>
    private ExecutorSession? _asked;

    private TaskCompletionSource _takenUp = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when an executor has said something of the lease of this incarnation, if only that there is none yet.</summary>
    public Task TakenUp
    {
        get
        {
            lock (_gate)
            {
                return _takenUp.Task;
            }
        }
    }

    /// <summary>Completes when an executor has work: to serve an incarnation, or to report why none can begin.</summary>
    public async Task UntilExecutorIsNeededAsync()
    {
        await Task.WhenAny(Ending, _joinBlock.Reported);
        if (IsLeaving)
        {
            await Ending;
        }
    }

    /// <summary>Completes when the incarnation that this executor serves now has ended; null where it serves none, nor will.</summary>
    public Task? Served(ExecutorSession session)
    {
        lock (_gate)
        {
            return _session != session || _left.Task.IsCompleted ? null : _isServing ? _over.Task : _ended?.Task;
        }
    }

    private void ReportBlocked(ImmutableArray<string> reasons)
    {
        lock (_gate)
        {
            _joinBlock.Set(_record?.Current ?? new Incarnation("none"), reasons, _session);
        }
    }

    /// <summary>
    /// Under the gate, as an incarnation begins: who serves it of those that are there. A child whose lease ran out goes with its incarnation. One that asked for the
    /// end goes on with the next, as a host in serve mode always does.
    /// </summary>
    private ExecutorSession? Successor()
    {
        ExecutorSession? successor = _options.IsServing || _awaitsHello || _session == _asked ? _session : null;
        if (_awaitsHello)
        {
            // It had nothing to say while it waited.
            Silence.Heard();
        }

        _takenUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _awaitsHello = false;
        _asked = null;
        return successor;
    }
}
