namespace Quorate.Executor.Core.Status;

/// <summary>Chooses a <see cref="RequestAction"/>. The daemon still runs, so it is restarted only if that may help.</summary>
internal static class RequestActions
{
    /// <param name="verdict">Of the latest failure.</param>
    /// <param name="isFirstSilence">True if there was no response, and the check has caused no recovery since it last passed.</param>
    /// <param name="recovery">Of the service.</param>
    /// <param name="step">The check's place in start order, from 0.</param>
    /// <param name="now">Milliseconds of CLOCK_BOOTTIME.</param>
    public static RequestAction Decide(RequestVerdict verdict, bool isFirstSilence, InlineRecovery recovery, int step, long now) =>
        verdict switch
        {
            not (RequestVerdict.Broken or RequestVerdict.FailingSinceStart) => RequestAction.Report,
            RequestVerdict.FailingSinceStart when recovery.CanFailService(step) => RequestAction.AskForAnotherNode,
            RequestVerdict.FailingSinceStart when !isFirstSilence => RequestAction.Report,

            // A subtree that is left stopped would not return with its backend.
            _ => recovery.Failed(step, now).Step is InlineStep.Quiesce ? RequestAction.Report : RequestAction.Recover,
        };
}
