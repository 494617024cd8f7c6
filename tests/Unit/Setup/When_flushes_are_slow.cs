using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_flushes_are_slow
{
    /// <summary>The writes are ten hours apart, and an x is a slow one.</summary>
    [Theory]
    [InlineData(null, "...")]
    [InlineData(null, "xx....xx")]
    [InlineData("warning", "x.x..x")]
    [InlineData("note", "x.x..x..")]
    [InlineData(null, "x.x..x...")]
    public void Lasting_slowness_is_a_warning_and_then_a_note_for_a_day(string? severity, string writes) =>
        Assert.Equal(severity, After(writes).ProblemOf("a")?.Severity);

    [Theory]
    [InlineData(null, ".....")]
    [InlineData(false, "......")]
    [InlineData(null, "......x")]
    [InlineData(true, "xx")]
    [InlineData(null, "xx.....")]
    [InlineData(false, "xx......")]
    public void Standbys_need_more_time_from_two_slow_writes_until_six_fast_ones(bool? isNeeded, string writes) =>
        Assert.Equal(isNeeded, After(writes).NeedsMoreTime);

    private static FlushHistory After(string writes) => writes.Index().Aggregate(
        new FlushHistory([]), (before, write) => before.After(write.Item == 'x', DateTimeOffset.UnixEpoch.AddHours(10 * write.Index)));
}
