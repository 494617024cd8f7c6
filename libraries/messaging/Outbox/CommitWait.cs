namespace Quorate.Hosting.Outbox;

/// <summary>When a transaction waits for the disk and the standby. The log is sequential, so a wait covers earlier commits.</summary>
internal enum CommitWait
{
    /// <summary>Before its rows are visible and its locks are released.</summary>
    BeforeRelease,

    /// <summary>Afterwards, so that the next transaction can begin meanwhile. Its caller and its messages still wait.</summary>
    AfterRelease,

    /// <summary>Never, so a crash can undo it. Its messages still wait.</summary>
    None,
}
