using System.CommandLine;
using Quorate.Cli.Commands;
using Quorate.Cli.Help;

namespace Quorate.Tests.Unit.Cli;

public sealed class When_a_command_is_guessed
{
    [Theory]
    [InlineData("help", "-h")]
    [InlineData("help service create", "service add -h")]
    [InlineData("service start web", "enable web")]
    [InlineData("service unban web n1", "unban web n1")]
    [InlineData("--token-file start start start", "--token-file start enable start")]
    [InlineData("list nodes --json", "node list --json")]
    [InlineData("node drain n1", "drain n1")]
    [InlineData("service rm ls", "service remove ls")]
    [InlineData("stop help", "stop help")]
    [InlineData("attributes delete n1 rack", "attributes delete n1 rack")]
    public void Only_the_words_of_the_command_are_replaced(string typed, string meant) =>
        Assert.Equal(meant.Split(' '), Synonyms.Resolve(typed.Split(' ')));

    [Theory]
    [InlineData("web n3", true, "n3")]
    [InlineData("--node n3 web", true, "n3")]
    [InlineData("web", false, null)]
    [InlineData("web", true, "refused")]
    [InlineData("web n2 --node n3", false, "refused")]
    public void The_node_can_follow_the_service(string typed, bool isRequired, string? expected)
    {
        Command command = new("relocate") { new Argument<string>("SERVICE") };
        TargetNode node = new(isRequired);
        node.AddTo(command);

        ParseResult parsed = command.Parse(typed);

        Assert.Equal(expected, parsed.Errors.Count > 0 ? "refused" : node.Value(parsed));
    }
}
