using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Native;

namespace Quorate.Executor.Guard.Session;

/// <summary>The guard's end of the pipes to one executor. Nothing here waits for the executor.</summary>
internal interface IExecutorConnection
{
    /// <summary>Completes, with the reason, when the executor is gone or given up.</summary>
    Task<string> Closed { get; }

    /// <summary>Begins to read; requests arrive one after another.</summary>
    /// <param name="take">A request.</param>
    /// <param name="refuse">A line that is no request: its id, or 0, and why.</param>
    void Start(Action<GuardRequest> take, Action<long, string> refuse);

    void Send(GuardReport report);

    /// <summary>Gives the executor up.</summary>
    void Close(string reason);

    /// <summary>Closes the pipe to the executor once all reports are written.</summary>
    void EndWriting();
}

/// <summary>A started executor.</summary>
/// <param name="Id">Its process id.</param>
/// <param name="Connection">Its standard input and output.</param>
/// <param name="Exited">Completes with how it ended.</param>
/// <param name="Kill">Kills it at once, even if it is stopped or hangs.</param>
internal sealed record ExecutorChild(int Id, IExecutorConnection Connection, Task<ChildExit> Exited, Action Kill);
