using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Hosting.Access;

/// <summary>The way of one kind of message over the bus.</summary>
/// <param name="Message">Its short name, which is its exchange's.</param>
/// <param name="Senders">Who may say it.</param>
/// <param name="Receivers">Who hears it; whoever is named here may subscribe.</param>
/// <param name="IsSent">True when it goes to the receiver's own queue; false when it is published to its exchange.</param>
public sealed record BusRoute(
    string Message, ImmutableSortedSet<BusParty> Senders, ImmutableSortedSet<BusParty> Receivers, bool IsSent = false)
{
    /// <summary>True if a process on a node sends it.</summary>
    internal bool IsFromNodes => Senders.Contains(BusParty.Executor) || Senders.Contains(BusParty.Rmtab);

    /// <summary>True if it goes to the queue of another node.</summary>
    internal bool IsBetweenNodes => IsSent && Senders.Contains(BusParty.Executor) && Receivers.Contains(BusParty.Executor);

    /// <summary>Returns the one node in whose name a message speaks. If that is null, no node's user may send the message.</summary>
    internal Func<object, NodeName?> SpeakerOf { get; init; } = static _ => null;
}
