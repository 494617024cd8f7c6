namespace Quorate.Executor.Core.Status;

/// <summary>The meaning of one failure of a request check.</summary>
internal enum RequestVerdict
{
    /// <summary>The daemon may still be starting.</summary>
    Starting,

    /// <summary>Too few checks in a row have failed.</summary>
    Tolerated,

    /// <summary>The check has passed on no node since its last edit, so the check itself may be wrong.</summary>
    Unproven,

    /// <summary>Since its start, the daemon has passed the check, or has responded and is now silent. A restart may help.</summary>
    Broken,

    /// <summary>The check has failed ever since the start, so another start on this node is not expected to help.</summary>
    FailingSinceStart,
}
