using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Guard.Journal;

/// <summary>What a guard stores; see <see cref="StateDirectory"/>. Writes may block, and go through <see cref="Writer"/>.</summary>
internal interface IGuardDisk
{
    string Location { get; }

    /// <summary>See <see cref="MachineIdentity"/>.</summary>
    string? Machine { get; }

    IDiskWriter Writer { get; }

    /// <summary>A name that no incarnation has had.</summary>
    Incarnation NewIncarnation();

    IncarnationRecord? ReadIncarnation();

    void WriteIncarnation(IncarnationRecord record);

    OnLeaseLoss ReadOnLeaseLoss();

    void WriteOnLeaseLoss(OnLeaseLoss onLeaseLoss);

    IReadOnlyList<JournalEntry> ReadJournal();

    Action BeginJournal(JournalEntry entry);

    /// <summary>Writes an entry where it survives the guard but not a boot. Never waits for a disk; false if it fails.</summary>
    bool TryWriteJournalInMemory(JournalEntry entry);

    void DeleteJournalInMemory(ServiceName service);

    void DeleteJournal(ServiceName service);

    void ForgetAgentFiles();
}

/// <summary>Keeps the <see cref="StopPromise"/> for the next guard of this boot.</summary>
internal interface IStopDeadlineFile
{
    /// <summary>What the previous guard of this boot wrote.</summary>
    StopPromise Left { get; }

    /// <summary>True if the system has booted since the last write.</summary>
    bool IsOfEarlierLife { get; }

    /// <summary>Never waits.</summary>
    void Write(StopPromise promise);

    /// <summary>Waits briefly for the last write.</summary>
    void Settle();
}
