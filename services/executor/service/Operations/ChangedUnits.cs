using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Operations;

/// <summary>
/// The units of one service that are to be checked ahead of their schedule. Any thread may add one, and one thread waits.
/// </summary>
internal sealed class ChangedUnits
{
    private readonly Lock _gate = new();
    private HashSet<string> _units = [];
    private Signal _added = new();
    private (Task Other, Task Added, Task Either)? _wait;

    public void Add(string unit)
    {
        lock (_gate)
        {
            _units.Add(unit);
            _added.Set();
        }
    }

    public IReadOnlySet<string> Take()
    {
        lock (_gate)
        {
            (HashSet<string> taken, _units, _added) = (_units, [], _units.Count > 0 ? new() : _added);
            return taken;
        }
    }

    /// <summary>
    /// Completes when a unit has changed, or with the other task. It is reused, because each new one would stay attached.
    /// </summary>
    public Task OrAsync(Task other)
    {
        lock (_gate)
        {
            if (_wait is not { } known || known.Other != other || known.Added != _added.Task)
            {
                _wait = known = (other, _added.Task, Task.WhenAny(other, _added.Task));
            }

            return known.Either;
        }
    }
}
