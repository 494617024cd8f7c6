using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Tells that this replica has stored the result of a part of a command for a whole clone.</summary>
internal sealed class PartResults(TimeProvider time)
{
    public Wakeup Stored { get; } = new(time, Wakeup.OnThreadPool);
}
