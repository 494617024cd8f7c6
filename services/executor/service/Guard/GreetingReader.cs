using System.Collections.Immutable;
using Quorate.Executor.Core.Guarding;

namespace Quorate.Executor.Service.Guard;

/// <summary>Assembles a guard's greeting from its hello and the journal entries that follow. One thread writes, and any may read.</summary>
internal sealed class GreetingReader
{
    private volatile GuardReport.Hello? _hello;
    private ImmutableArray<JournalEntry>.Builder _journal = ImmutableArray.CreateBuilder<JournalEntry>();

    /// <summary>Null before the first.</summary>
    public GuardReport.Hello? Newest => _hello;

    /// <summary>Returns the greeting if it is complete.</summary>
    /// <exception cref="InvalidDataException">The guard has another protocol, or is older than release 0.5.0.</exception>
    public GuardHello? Take(GuardReport.Hello hello)
    {
        if (hello.Protocol != GuardLine.ProtocolVersion)
        {
            throw new InvalidDataException(
                $"the guard speaks protocol {hello.Protocol}, this executor {GuardLine.ProtocolVersion}: install both from one release");
        }

        if (!hello.FindsStarters)
        {
            throw new InvalidDataException(
                "the running guard is older than release 0.5.0: install 0.5.0 first, and restart quorate-node before the next upgrade");
        }

        (_hello, _journal) = (hello, ImmutableArray.CreateBuilder<JournalEntry>());
        return Complete();
    }

    /// <summary>Returns the greeting if this was its last entry.</summary>
    public GuardHello? Take(GuardReport.Entry entry)
    {
        _journal.Add(entry.Journal);
        return Complete();
    }

    private GuardHello? Complete() => _hello is { } hello && _journal.Count == hello.Entries ? new(hello, _journal.ToImmutable()) : null;
}
