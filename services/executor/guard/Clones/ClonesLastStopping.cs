using System.Collections.Immutable;
using Quorate.Executor.Core.Guarding;
using Quorate.Hosting.Timing;
using Quorate.Model.Clones;

namespace Quorate.Executor.Guard.Clones;

/// <summary>At the end of an incarnation, stops the ordinary services first, then the promoted roles, and then the instances.</summary>
internal sealed class ClonesLastStopping(IServiceStopping stopping, ServiceJournal journal, BootClock clock) : IServiceStopping
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    /// <inheritdoc/>
    public ImmutableArray<string> Progress => stopping.Progress;

    /// <inheritdoc/>
    public async Task<string?> StopAsync(JournalEntry entry, Func<EndingTimes> times)
    {
        int turn = TurnOf(entry);
        while (turn > 0 && clock.Now < times().GraceEnds && journal.Entries.Any(other => !other.IsStopProven && TurnOf(other) < turn))
        {
            await clock.DelayAsync(Poll);
        }

        return await stopping.StopAsync(entry, times);
    }

    private static int TurnOf(JournalEntry entry) =>
        entry.Service.Type switch { CloneMember.RoleType => 1, CloneMember.CloneType => 2, _ => 0 };
}
