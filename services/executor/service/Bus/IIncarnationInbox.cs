namespace Quorate.Executor.Service.Bus;

/// <summary>Receives the messages of one incarnation.</summary>
internal interface IIncarnationInbox
{
    /// <summary>The queue is there, for the first time or again; what was sent to it before may be lost. Returns at once.</summary>
    void Connected();

    /// <summary>Records a message and returns. It is then acknowledged.</summary>
    void Take(object message);
}
