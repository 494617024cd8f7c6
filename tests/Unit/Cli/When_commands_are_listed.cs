using System.Globalization;
using Quorate.Cli.Operations;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Cli;

/// <summary>What <c>quorate operations</c> prints.</summary>
public sealed class When_commands_are_listed
{
    private static readonly OperationView Relocation = new()
    {
        Operation = "o1", RequestId = "r1", Command = "relocate", Service = new("service:web"), Node = new("n2"), State = "answered", Result = ResultCode.Exclusive, Code = -16,
        IsRefused = true, Reasons = ["n2 is full", "n3 too"], RequestedAt = DateTimeOffset.UnixEpoch, AnsweredAt = DateTimeOffset.UnixEpoch.AddSeconds(1.25),
    };

    private static readonly string Epoch = DateTimeOffset.UnixEpoch.ToLocalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    [Fact]
    public void A_command_about_a_service_tells_its_target_and_how_it_ended_with_every_reason_below() => Assert.Equal(
        [$"{Epoch}  relocate service:web to n2: refused: Service not runnable: cannot run exclusive (1.3 s)  o1", "    n2 is full", "    n3 too"],
        OperationsText.Lines([Relocation], areMore: false, isOnOneLine: false));

    /// <summary>Whoever looks for a word in a file finds the command with it.</summary>
    [Fact]
    public void In_a_file_each_command_has_one_line() => Assert.Equal(
        [
            $"{Epoch}  relocate service:web to n2: refused: Service not runnable: cannot run exclusive (1.3 s)  o1  n2 is full  n3 too",
            "There are older ones: --before o1",
        ],
        OperationsText.Lines([Relocation], areMore: true, isOnOneLine: true));

    [Fact]
    public void What_is_not_answered_tells_how_far_it_is_and_what_it_is_about()
    {
        OperationView drain = Relocation with { Command = "drain", Service = null, State = "accepted", Result = null, IsRefused = false, Reasons = [], AnsweredAt = null };
        OperationView enable = drain with { Command = "enable", Service = new("service:web") };

        Assert.Equal(
            [$"{Epoch}  drain n2: accepted  o1", $"{Epoch}  lock cluster: accepted  o1", $"{Epoch}  enable service:web on n2: accepted  o1"],
            OperationsText.Lines([drain, drain with { Command = "lock", Node = null }, enable], areMore: false, isOnOneLine: false));
        Assert.Equal(["No matching commands are recorded."], OperationsText.Lines([], areMore: false, isOnOneLine: false));
    }
}
