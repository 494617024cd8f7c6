namespace Quorate.Contracts.Catalogue;

/// <summary>What several messages advise, in one wording: an operator who has read it once knows it.</summary>
internal static class Advice
{
    /// <summary>A row could not be locked or written: the arbiter is away, full or overloaded.</summary>
    public const string Database =
        "Check that PostgreSQL is running, has free disk space and is reachable from the schedulers: "
        + "`quorate status` shows its state.";

    /// <summary>A row says something impossible. Nothing that an operator can order helps, and a row changed by hand can start a service twice.</summary>
    public const string Row =
        "The service's database row is corrupt or was written by a newer version; `quorate status` shows the service as unreadable. Run "
        + "the newest scheduler version that this cluster has used. If the error persists, report it with the scheduler logs. Do not edit "
        + "the database manually.";

    /// <summary>A message whose row could not be read lies in the error queue.</summary>
    public const string Replay =
        "Then replay the service's parked messages with `quorate queues replay ID`; `quorate queues` lists the ids.";
}
