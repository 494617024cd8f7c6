using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Status;
using Quorate.Model;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Follows the request checks of one running service, and keeps their facts.</summary>
internal sealed class RequestChecks(ServiceName service, FactStore facts)
{
    private readonly Dictionary<StatusCheck, RequestFailures> _states = [];
    private readonly Dictionary<StatusCheck, (RequestVerdict, int?)> _lastFailures = [];
    private readonly Dictionary<StatusCheck, long> _activeSince = [];
    private readonly ConcurrentDictionary<StatusCheck, long?> _passingSince = [];

    /// <summary>The instant since which all have passed; null without any, or while one does not pass. Any thread may read it.</summary>
    public long? PassingSince => _passingSince.Values is var instants && instants.Contains(null) ? null : instants.Max();

    /// <summary>Begins the start period.</summary>
    public void Begin(StatusCheck check, RequestCheck settings, long now) =>
        (_states[check], _passingSince[check]) = (new(settings, now), null);

    /// <summary>Begins the start periods again if the check of a unit shows that systemd restarts it, as after an upgrade.</summary>
    public void NoteRestart(StatusCheck unit, AgentResult result, long now)
    {
        if (result.ActiveSince is not { } since)
        {
            return;
        }

        if (result.IsUnsettled || since > _activeSince.GetValueOrDefault(unit, since))
        {
            _states.ToList().ForEach(request => Begin(request.Key, request.Value.Settings, now));
        }

        _activeSince[unit] = since;
    }

    /// <inheritdoc cref="RequestFailures.Counts"/>
    public bool Counts(StatusCheck check, long beganAt) => _states.GetValueOrDefault(check)?.Counts(beganAt) != false;

    /// <summary>True if the check has caused a recovery, on any node, and has not passed since.</summary>
    public bool IsFailing(StatusCheck check) => facts.Of(service, check.Resource)?.ContainsKey(RequestCheck.FailingFact) == true;

    public void Pass(StatusCheck check, long now)
    {
        if (_states.GetValueOrDefault(check) is { } state)
        {
            _states[check] = state.Pass();
            _passingSince[check] ??= now;
            _lastFailures.Remove(check);
            facts.Merge(service, check.Resource, [new(RequestCheck.PassedFact, state.Settings.Digest), new(RequestCheck.FailingFact, "")]);
        }
    }

    /// <summary>Records a failure of a request check. It is new unless the previous one was of the same kind.</summary>
    public (RequestVerdict Verdict, string Detail, bool IsNew) Fail(
        StatusCheck check, AgentInvocation run, AgentResult result, long beganAt)
    {
        RequestCheck settings = _states[check].Settings;
        _passingSince[check] = null;
        bool isProven = facts.Of(service, check.Resource)?.GetValueOrDefault(RequestCheck.PassedFact) == settings.Digest;
        (RequestVerdict verdict, _states[check]) = _states[check].Fail(beganAt, RequestCheck.IsResponse(result.ExitCode), isProven);
        if (!isProven || verdict is RequestVerdict.Broken or RequestVerdict.FailingSinceStart)
        {
            facts.Merge(service, check.Resource, [new(RequestCheck.FailingFact, isProven ? "true" : "")]);
        }

        bool isNew = !_lastFailures.Remove(check, out (RequestVerdict, int?) last) || last != (verdict, result.ExitCode);
        _lastFailures[check] = (verdict, result.ExitCode);
        string detail = PlainText.Shorten(AgentMeaning.Describe(run, result), AgentOutput.LineLengthMax);
        return (verdict, detail + RemarkOn(verdict, isProven, (long)settings.StartLimit.TotalSeconds), isNew);
    }

    private static string RemarkOn(RequestVerdict verdict, bool isProven, long limitSeconds) => verdict switch
    {
        RequestVerdict.Starting when !isProven => "; the check has not passed yet, and the daemon may still be starting",
        RequestVerdict.Starting => $"; the check has not passed since the start, for which start_period allows {limitSeconds} s",
        RequestVerdict.Unproven => "; the check has never passed, so it restarts nothing; correct the check or the daemon",
        RequestVerdict.FailingSinceStart => $"; the check has not passed in the {limitSeconds} s that start_period allows after a start",
        _ => "",
    };
}
