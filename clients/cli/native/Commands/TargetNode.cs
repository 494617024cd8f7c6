using System.CommandLine;

namespace Quorate.Cli.Commands;

/// <summary>The node of a service command, given after the service or with <c>--node</c>.</summary>
internal sealed class TargetNode(bool isRequired)
{
    private readonly Option<string?> _option = new("--node", "-n") { Description = "Another way to give NODE.", HelpName = "NODE" };

    private readonly Argument<string?> _argument = new("NODE")
    {
        Description = isRequired ? "The node. Required, here or with --node." : "The target node. Default: the best eligible node.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public void AddTo(Command command)
    {
        command.Add(_argument);
        command.Add(_option);
        command.Validators.Add(result =>
        {
            int count = (result.GetResult(_argument)?.Tokens.Count ?? 0) + (result.GetResult(_option)?.Tokens.Count ?? 0);
            if (count > 1 || (count == 0 && isRequired))
            {
                result.AddError("give one node, either after the service or with --node");
            }
        });
    }

    public string? Value(ParseResult parsed) => parsed.GetValue(_option) ?? parsed.GetValue(_argument);
}
