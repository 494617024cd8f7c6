using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>Decides, once per round, when a scheduler alerts the beginning and the end of a database outage.</summary>
/// <param name="FailedRounds">Consecutive rounds without the database.</param>
/// <param name="Alerted">The outage whose beginning was alerted; null if there is none.</param>
public sealed record DatabaseOutageState(int FailedRounds = 0, ProblemView? Alerted = null)
{
    /// <summary>The first failed round and 30 s more, so that an ordinary failover of the database raises no alert.</summary>
    public const int DelayRounds = 7;

    /// <param name="outage">Null if the database was available in this round.</param>
    public (DatabaseOutageState Next, ProblemEvent? Change) After(ProblemView? outage) => (outage, Alerted) switch
    {
        (null, null) => (new(), null),
        (null, { } alerted) => (new(), new(alerted, HasEnded: true)),
        (_, not null) => (this, null),
        ({ } begun, null) when FailedRounds + 1 >= DelayRounds => (new(DelayRounds, begun), new(begun, HasEnded: false)),
        _ => (new(FailedRounds + 1), null),
    };
}
