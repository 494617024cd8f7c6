using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Standbys;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>An accepted command that is decided when its targets have verified the service.</summary>
internal sealed record WaitingMove(IServiceCommand Command, MoveTarget[] Targets)
{
    /// <summary>Commands with the same nodes share a query.</summary>
    public string Nodes { get; } = string.Join(' ', Targets.Select(target => target.Node));
}

/// <summary>Passes commands to the <see cref="WaitingMoveWorker"/>. One that is lost here is sent again by the sweep.</summary>
internal sealed class WaitingMoves(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly List<WaitingMove> _moves = [];

    public Wakeup Added { get; } = new(time, Wakeup.OnThreadPool);

    public void Add(WaitingMove move)
    {
        lock (_gate)
        {
            if (_moves.Count < CommandIntake.WaitingMax && !_moves.Exists(known => known.Command.RequestId == move.Command.RequestId))
            {
                _moves.Add(move);
            }
        }

        Added.Raise();
    }

    /// <summary>Removes and returns the commands, oldest first, except those whose <see cref="WaitingMove.Nodes"/> are busy.</summary>
    public WaitingMove[] Take(Predicate<string> isBusy)
    {
        lock (_gate)
        {
            WaitingMove[] taken = [.. _moves.Where(move => !isBusy(move.Nodes))];
            _moves.RemoveAll(move => !isBusy(move.Nodes));
            return taken;
        }
    }
}
