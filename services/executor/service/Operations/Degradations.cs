using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Status;
using Quorate.Model;

namespace Quorate.Executor.Service.Operations;

/// <summary>The checks that make a running service degraded, with their reasons. One thread writes, and any may read.</summary>
internal sealed class Degradations
{
    private volatile ImmutableDictionary<StatusCheck, string> _reasons = ImmutableDictionary<StatusCheck, string>.Empty;

    /// <summary>The reason to report; null for none.</summary>
    public string? Reported(Func<int, bool> isLeftStopped) =>
        _reasons.Where(pair => !isLeftStopped(pair.Key.Step)).Select(pair => pair.Value).Min(StringComparer.Ordinal);

    /// <summary>Only the first reason is kept, so that one with a changing number causes no writes. True if this is the first.</summary>
    public bool Note(StatusCheck check, AgentInvocation run, AgentResult result)
    {
        bool isNew = !_reasons.ContainsKey(check);
        string reason = PlainText.Shorten(AgentMeaning.Describe(run, result), AgentOutput.LineLengthMax);
        _reasons = isNew ? _reasons.Add(check, reason) : _reasons;
        return isNew;
    }

    public void Replace(StatusCheck check, string reason) => _reasons = _reasons.SetItem(check, reason);

    public void Remove(StatusCheck check) => _reasons = _reasons.Remove(check);
}
