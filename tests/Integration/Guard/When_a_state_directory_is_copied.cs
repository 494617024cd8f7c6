using Quorate.Executor.Guard.Journal;

namespace Quorate.Tests.Integration.Guard;

/// <summary>What a cloned machine finds on its disk is about the first one, where everything may go on.</summary>
[Trait("Rule", "S5")]
public sealed class When_a_state_directory_is_copied : IDisposable
{
    private readonly DirectoryInfo _place = Directory.CreateTempSubdirectory("quorate-");

    [Fact]
    public void Nothing_is_proven_ended_on_another_machine()
    {
        using StateDirectory state = StateDirectory.Take(_place.FullName);
        IncarnationRecord first = Mint(state, null, "one");
        IncarnationRecord second = Mint(state, first, "one");

        IncarnationRecord copied = Mint(state, state.ReadIncarnation(), "another");
        IncarnationRecord next = Mint(state, state.ReadIncarnation(), "another");

        Assert.Equal(first.Current, Assert.Single(second.Ended));
        Assert.Empty(copied.Ended);
        Assert.Equal(copied.Current, Assert.Single(next.Ended));
    }

    /// <summary>Where the firmware has no number, nobody can tell: docs/safety.md names it among the assumptions.</summary>
    [Fact]
    public void A_machine_without_a_number_believes_its_disk()
    {
        using StateDirectory state = StateDirectory.Take(_place.FullName);
        IncarnationRecord first = Mint(state, null, null);

        Assert.Equal(first.Current, Assert.Single(Mint(state, state.ReadIncarnation(), null).Ended));
        Assert.Equal(2, Mint(state, state.ReadIncarnation(), "one").Ended.Length);
    }

    private static IncarnationRecord Mint(StateDirectory state, IncarnationRecord? before, string? machine)
    {
        IncarnationRecord next = IncarnationRecord.After(before, state.NewIncarnation(), machine);
        state.WriteIncarnation(next);
        return next;
    }

    public void Dispose() => _place.Delete(recursive: true);
}
