using System.Collections.Immutable;
using Quorate.Executor.Core.Guarding;

namespace Quorate.Executor.Guard;

/// <summary>Stops one journalled service and proves it.</summary>
internal interface IServiceStopping
{
    /// <summary>What each unfinished round is waiting for.</summary>
    ImmutableArray<string> Progress => [];

    /// <summary>One round; the reason why nothing is proven, or null where the service is proven stopped.</summary>
    /// <param name="entry">What was journalled.</param>
    /// <param name="times">Until when, asked again and again: runs are cut at these instants, which a lease that is renewed moves on.</param>
    Task<string?> StopAsync(JournalEntry entry, Func<EndingTimes> times);
}
