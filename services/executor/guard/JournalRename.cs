using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Containment;

namespace Quorate.Executor.Guard;

/// <summary>
/// Moves a running service's journal entry and processes to a new name. Memory changes in one step. On disk the new entry is written
/// before the old one is deleted, and either stops the same resources, so a crash at any point leaves nothing unlisted.
/// </summary>
/// <param name="journal">The guard's journal.</param>
/// <param name="groups">The services' process groups.</param>
/// <param name="gate">The guard's lock, under which an incarnation ends.</param>
internal sealed class JournalRename(ServiceJournal journal, ServiceGroups groups, Lock gate)
{
    /// <summary>Returns the reason for a refusal, after which the old name still has everything; null once the rename is on disk.</summary>
    /// <param name="begin">The request.</param>
    /// <param name="oldName">Its <see cref="GuardRequest.Begin.RenamedFrom"/>.</param>
    /// <param name="refuse">Called under the lock: the reason why the guard takes no request now, or null.</param>
    /// <param name="hasLease">Called under the lock.</param>
    public async Task<string?> RunAsync(GuardRequest.Begin begin, ServiceName oldName, Func<string?> refuse, Func<bool> hasLease)
    {
        // A write of the old name that is still being retried would delete its file too early.
        if (await journal.SaveAsync(oldName, isRequired: true) is { } unwritable)
        {
            return $"the journal cannot be written: {unwritable.Message}";
        }

        JournalEntry? old, known;
        JournalEntry renamed = RenameRules.NewEntry(begin);
        lock (gate)
        {
            (old, known) = (journal.Find(oldName), journal.Find(begin.Service));
            if ((refuse() ?? RenameRules.Refuse(old, known, begin, hasLease())) is { } refusal)
            {
                return refusal;
            }

            renamed = renamed with { IsAdopted = old is { IsAdopted: true } };
            journal.Remember(renamed);
            journal.Remember(RenameRules.OldEntry(old!)); // not null: the rules refuse that
            groups.Exchange(oldName, begin.Service);
        }

        Exception? failure = await journal.SaveAsync(begin.Service, isRequired: true);
        lock (gate)
        {
            // Once the incarnation ends or another executor has been told the journal, the rename stands. The old file then stays.
            if (failure is not null && refuse() is null)
            {
                journal.Remember(old!); // not null: as above
                journal.TakeBack(renamed, known);
                groups.Exchange(oldName, begin.Service);
            }
        }

        if (failure is null)
        {
            _ = await journal.SaveAsync(oldName, isRequired: false);
        }

        return failure is null ? null : $"the journal cannot be written: {failure.Message}";
    }
}
