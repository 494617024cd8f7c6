namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>Predicts what the cluster would do, by running the planner and the workflows on a copy of the records.</summary>
/// <remarks>It assumes that every operation succeeds at once. It cannot tell whether a service runs where its stop is unverified.</remarks>
public static class Forecast
{
    /// <summary>The most rounds of planning for the whole cluster. The starts along a chain of dependencies do not count.</summary>
    public const int RoundsMax = 500;

    /// <summary>Finds what would happen. Deterministic; reads nothing but the inquiry.</summary>
    public static ForecastOutcome Of(ForecastInquiry inquiry)
    {
        ForecastRun run = new(inquiry);
        bool isSettled = run.Settle(inquiry.Causes);
        if (!inquiry.Commands.IsEmpty)
        {
            run.Submit(inquiry.Commands);
            isSettled = run.Settle([]) && isSettled;
        }

        return new ForecastOutcome(run.Services(), run.Answers(inquiry.Commands)) { IsSettled = isSettled, SetAside = run.SetAside };
    }
}
