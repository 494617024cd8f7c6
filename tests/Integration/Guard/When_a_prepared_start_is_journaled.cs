using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard;
using Quorate.Executor.Guard.Journal;

namespace Quorate.Tests.Integration.Guard;

[Trait("Rule", "S18")]
public sealed class When_a_prepared_start_is_journaled : IDisposable
{
    private static readonly JournalEntry Entry = new()
    {
        Service = GuardedNode.Web, Epoch = 6, StartEpoch = 6, Action = NodeAction.Start, ConfigurationDigest = "d",
        ConfigurationVersion = 1,
    };

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-journal-").FullName;

    private string State => Path.Combine(_directory, "state");

    private string Runtime => Path.Combine(_directory, "run");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void The_next_guard_finds_it_although_the_disk_has_only_an_earlier_stop()
    {
        using (StateDirectory state = StateDirectory.Take(State, Runtime))
        {
            state.BeginJournal(Entry with { Epoch = 3, Action = NodeAction.Stop, IsStopProven = true })();
            Assert.True(state.TryWriteJournalInMemory(Entry));
        }

        using StateDirectory next = StateDirectory.Take(State, Runtime);

        Assert.Equal(6, Assert.Single(next.ReadJournal()).Epoch);
        Assert.True(StateDirectory.MayHaveLeft(State, Runtime));
    }

    [Fact]
    public void A_proven_stop_removes_it_from_memory()
    {
        using StateDirectory state = StateDirectory.Take(State, Runtime);
        ServiceJournal journal = new(state);
        JournalEntry stopped = Entry with { Epoch = 7, Action = NodeAction.Stop, IsStopProven = true };
        Assert.True(state.TryWriteJournalInMemory(Entry));

        journal.Remember(stopped);
        journal.Write(stopped);
        state.Writer.Drain();

        Assert.Empty(Directory.GetFiles(Runtime));
        Assert.False(StateDirectory.MayHaveLeft(State, Runtime));
    }

    [Fact]
    public void Without_a_runtime_directory_it_waits_for_the_disk()
    {
        using StateDirectory state = StateDirectory.Take(State);

        Assert.False(state.TryWriteJournalInMemory(Entry));
    }
}
