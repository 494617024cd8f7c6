namespace Quorate.Contracts;

/// <summary>Whether a service has been seen to work since its last start or change. See docs/recovery.md.</summary>
public static class CheckResult
{
    /// <summary>Some resource has not passed a check yet.</summary>
    public const string Pending = "pending";

    /// <summary>Every resource has passed a check.</summary>
    public const string Passed = "passed";

    /// <summary>A check has caused a recovery or keeps failing, and the service has not passed its checks since.</summary>
    public const string Failed = "failed";
}
