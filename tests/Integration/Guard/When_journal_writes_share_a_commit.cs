using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard;
using Quorate.Executor.Guard.Journal;

namespace Quorate.Tests.Integration.Guard;

public sealed class When_journal_writes_share_a_commit : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-journal-");
    private readonly StateDirectory _state;
    private readonly ServiceJournal _journal;

    public When_journal_writes_share_a_commit()
    {
        _state = StateDirectory.Take(_directory.FullName);
        _journal = new ServiceJournal(_state);
    }

    public void Dispose()
    {
        _journal.Close();
        _state.Dispose();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task A_failed_write_affects_only_its_own_service()
    {
        await SaveAsync(Started(100), isRequired: true);
        string blocked = Assert.Single(Directory.GetFiles(Path.Combine(_directory.FullName, "journal")));
        File.Delete(blocked);
        Directory.CreateDirectory(blocked);

        Exception?[] failures = await Task.WhenAll(Enumerable.Range(0, 200).Select(n => SaveAsync(Started(n), isRequired: true)));

        Assert.Equal(100, Assert.Single(failures.Index(), failure => failure.Item is not null).Index);
        Assert.Equal(199, _state.ReadJournal().Count);
    }

    [Fact]
    public async Task Only_changes_that_matter_to_the_next_guard_are_written()
    {
        JournalEntry entry = Started(1);
        await SaveAsync(entry, isRequired: true);

        await SaveAsync(entry with { Outcome = OperationOutcome.Succeeded }, isRequired: false);
        JournalEntry afterOutcome = Assert.Single(_state.ReadJournal());
        await SaveAsync(entry with { IsStopProven = true }, isRequired: false);

        Assert.Null(afterOutcome.Outcome);
        await GuardedNode.UntilAsync(() => !StateDirectory.MayHaveLeft(_directory.FullName), "the verified stop is on disk");
    }

    private static JournalEntry Started(int number) => new()
    {
        Service = new ServiceName($"service:s{number}"),
        Epoch = 1,
        StartEpoch = 1,
        Action = NodeAction.Start,
        ConfigurationDigest = "",
        ConfigurationVersion = 1,
    };

    private Task<Exception?> SaveAsync(JournalEntry entry, bool isRequired)
    {
        _journal.Remember(entry);
        return _journal.SaveAsync(entry.Service, isRequired);
    }
}
