namespace Quorate.Scheduler.Service.Alerts;

/// <summary>A failed delivery.</summary>
/// <param name="Reason">Shown in the log and in status; free of secrets.</param>
/// <param name="IsPermanent">True if a retry of this alert cannot succeed.</param>
internal sealed record AlertFailure(string Reason, bool IsPermanent = false);
