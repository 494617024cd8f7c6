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
    public void Lasting_slowness_is_a_warning_and_then_a_note_for_a_day(string? severity, string writes)
    {
        FlushHistory history = writes.Index().Aggregate(
            new FlushHistory([]), (before, write) => before.After(write.Item == 'x', DateTimeOffset.UnixEpoch.AddHours(10 * write.Index)));

        Assert.Equal(severity, history.ProblemOf("a")?.Severity);
    }
}
