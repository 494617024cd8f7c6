namespace Quorate.Scheduler.Service.Alerts;

/// <summary>The result of one delivery.</summary>
/// <param name="Response">The receiver's response, or the error. Shown in the log and in status, so it is free of secrets.</param>
/// <param name="IsAccepted">True for a success.</param>
/// <param name="IsPermanent">True if a retry of this alert cannot succeed.</param>
internal sealed record AlertOutcome(string Response, bool IsAccepted = false, bool IsPermanent = false);
