namespace Quorate.Hosting.Bus;

/// <summary>What became of a message for one queue.</summary>
public enum SendOutcome
{
    /// <summary>The queue has it.</summary>
    Sent,

    /// <summary>The broker is there, and the queue is not.</summary>
    NoQueue,

    /// <summary>The broker did not take it in time.</summary>
    NoBroker,
}
