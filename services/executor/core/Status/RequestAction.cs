namespace Quorate.Executor.Core.Status;

/// <summary>The response to a request check that has failed too often in a row.</summary>
internal enum RequestAction
{
    /// <summary>The service is only degraded.</summary>
    Report,

    /// <summary>As after any other failed check.</summary>
    Recover,

    /// <summary>The scheduler moves the service, unless it has tried every node.</summary>
    AskForAnotherNode,
}
