using Quorate.Cli.Status;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using static Quorate.Tests.Unit.Diagnostics.Samples;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_status_is_printed
{
    private static readonly ClusterView Wide = Status with
    {
        Services =
        [
            Web with { Reason = $"\e[2J\a{string.Join(' ', Enumerable.Repeat("word", 60))} end" },
            Web with { Name = new($"service:{new string('x', 60)}"), Owner = new("node1.rack2.example.com"), Flags = ["frozen"] },
        ],
    };

    [Fact]
    public void It_fits_80_columns_without_losing_text()
    {
        string[] lines = [.. StatusTable.Lines(Wide, 80, hasColor: false)];

        Assert.All(lines, line => Assert.Matches(@"^\P{Cc}{0,80}$", line));
        Assert.Equal(61, string.Concat(lines).Split("word").Length);
        Assert.Contains(lines, line => line.Contains(Wide.Services[1].Name.Value, StringComparison.Ordinal));
    }

    [Fact]
    public void A_redirected_row_stays_on_one_line() =>
        Assert.Matches("service:web +started +n1 .* end", string.Join('\n', StatusTable.Lines(Wide, int.MaxValue, hasColor: false)));

    [Fact]
    public void Successors_have_a_column_only_if_a_service_has_one()
    {
        static string Page(ServiceView service) =>
            string.Join('\n', StatusTable.ServiceLines(Status with { Services = [service] }, int.MaxValue, hasColor: false));

        Assert.Matches(@"Health +Successor +Since.*\n +service:web +started +n1 +\S+ +n2 ", Page(Web with { Successor = new("n2") }));
        Assert.DoesNotContain("Successor", Page(Web), StringComparison.Ordinal);
    }

    [Fact]
    public void A_service_whose_owner_is_lost_is_not_green()
    {
        ServiceView web = Web with { Health = ServiceHealth.Unknown };
        ClusterView lost = Status with { Nodes = [Node with { State = NodeState.Lost }], Services = [web] };

        Assert.DoesNotContain("\e[32m", string.Concat(StatusTable.Lines(lost, 80, hasColor: true)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("service:wbe", " (did you mean service:web?)")]
    [InlineData("service:WEB", " (did you mean service:web?)")]
    [InlineData("service:guest", " (did you mean vm:guest?)")]
    [InlineData("service:data", " (did you mean service:database?)")]
    [InlineData("service:mail", "")]
    public void Only_a_close_name_is_suggested(string typed, string hint) =>
        Assert.Equal(hint, NameSuggestion.Hint(typed, ["service:web", "vm:guest", "service:database"]));
}
