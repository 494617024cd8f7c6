using Quorate.Cli.Commands;
using Quorate.Cli.Config;

namespace Quorate.Tests.Unit.Cli;

public sealed class When_a_file_is_applied
{
    [Theory]
    [InlineData("config apply --wait f", "config apply --wait 300 f")]
    [InlineData("config apply f --wait", "config apply f --wait 300")]
    [InlineData("config apply f --wait --json", "config apply f --wait 300 --json")]
    [InlineData("config apply f --wait 7", "config apply f --wait 7")]
    [InlineData("config apply -- --wait", "config apply -- --wait")]
    [InlineData("enable config --wait", "enable config --wait")]
    public void The_seconds_of_wait_are_optional(string typed, string parsed) =>
        Assert.Equal(parsed, string.Join(' ', ApplyCommand.WithDefaultWait(typed.Split(' '))));

    [Fact]
    public void Ignored_fields_are_shown() => Assert.EndsWith(
        "ignored a, b", Outcome.Of("x", new() { Code = 0, Ignored = ["a", "b"] }, null).Lines[^1], StringComparison.Ordinal);
}
