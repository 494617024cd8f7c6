using System.Globalization;
using System.Text.RegularExpressions;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Dashboard.Advice;

/// <summary>Finds advised commands, message numbers and the names of nodes and services in a text.</summary>
internal sealed class TextScanner(ClusterView? cluster)
{
    /// <summary>A word. Dots, colons and slashes count only inside it, so that punctuation ends a name.</summary>
    private static readonly Regex Word = new(@"#[0-9]+\b|[\w/-]+(?:[.:@][\w/-]+)*");

    private static readonly Regex WordEnd = new(@"\G(?![.:@]?[\w/-])");

    private static readonly Regex Quoted = new(@"\G'((?:'\\''|[^'])*)'");

    /// <summary>The arguments of a shell command in running text. They end at punctuation or at a word of the sentence.</summary>
    private static readonly Regex ShellArguments =
        new(@"\G(?: (?!(?:and|or|instead|to|with|on|for|in|there|first|again|shows)\b)[\w/=-]+(?:[.:@][\w/=-]+)*)*");

    private static readonly string[] ShellPrograms = ["systemctl", "journalctl", "patronictl", "etcdctl", "rabbitmqctl", "virsh"];

    private readonly HashSet<string> _nodes = [.. (cluster?.Nodes ?? []).Select(node => node.Name.Value)];
    private readonly HashSet<string> _services = [.. (cluster?.Services ?? []).Select(service => service.Name.Value)];

    /// <summary>The parts hold the whole text, except for the backticks around commands.</summary>
    /// <param name="text">A sentence from the API or the message catalogue.</param>
    /// <param name="subject">The service that a command means if it names none.</param>
    public IEnumerable<TextPart> Split(string text, ServiceName? subject = null)
    {
        int done = 0;
        foreach (Match word in Word.Matches(text))
        {
            if (word.Index < done || PartAt(text, word, subject) is not { } part)
            {
                continue;
            }
            int end = word.Index + part.Text.Length;
            int ticks = word.Index > done && text[word.Index - 1] == '`' && text.AsSpan(end).StartsWith('`') ? 1 : 0;
            yield return new TextPart.Plain(text[done..(word.Index - ticks)]);
            yield return part;
            done = end + ticks;
        }
        yield return new TextPart.Plain(text[done..]);
    }

    private TextPart? PartAt(string text, Match word, ServiceName? subject) => word.Value switch
    {
        "quorate" => CommandAt(text, word, subject),
        var program when ShellPrograms.Contains(program) && IsAdvised(text, word.Index) =>
            new TextPart.Shell(program + ShellArguments.Match(text, word.Index + word.Length).Value, CommandForms.OnMachine),
        ['#' or 'Q', .. var digits] when int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int number)
            && !MessageCatalogue.Find(number).IsEmpty => new TextPart.Link(word.Value, Links.Message(number, subject)),
        var name when _nodes.Contains(name) => new TextPart.Link(name, Links.Node(new(name))),
        var name when _services.Contains(name) => new TextPart.Link(name, Links.Service(new(name))),
        _ => null,
    };

    /// <summary>Distinguishes advice from a report such as "systemctl failed".</summary>
    private static bool IsAdvised(string text, int start) =>
        Regex.IsMatch(text[Math.Max(0, start - 300)..start], @"(`|\b([Rr]un|[Ss]ee|[Uu]se)( there| on \S+)?:? |\buse \w+ \w+ and )$");

    private TextPart? CommandAt(string text, Match program, ServiceName? subject)
    {
        (CommandForm Form, AdvisedArguments Given)? best = null;
        foreach (CommandForm form in CommandForms.All)
        {
            if (Read(text, program, form, subject) is { } given && given.Text.Length > (best?.Given.Text.Length ?? 0))
            {
                best = (form, given);
            }
        }
        TextPart? part = best?.Form.Create(best.Value.Given);
        return part is TextPart.Shell shell
            ? shell with { Text = shell.Text + ShellArguments.Match(text, program.Index + shell.Text.Length).Value }
            : part;
    }

    /// <summary>Null unless the text has this form. The last placeholder may be omitted.</summary>
    private AdvisedArguments? Read(string text, Match program, CommandForm form, ServiceName? subject)
    {
        AdvisedArguments given = new("", subject);
        int end = program.Index + program.Length;
        foreach ((int index, string word) in form.Words.Index())
        {
            bool isPlaceholder = char.IsAsciiLetterUpper(word[0]);
            if (Follows(text, end, word))
            {
                end += 1 + word.Length;
            }
            else if (isPlaceholder && ArgumentAt(text, end, word, form.HasDialog) is var (value, length))
            {
                end += 1 + length;
                given = word switch
                {
                    "SERVICE" => given with { Service = ServiceName.Parse(value) },
                    "NODE" => given with { Node = value },
                    _ => given with { Other = value },
                };
            }
            else if (!isPlaceholder || index < form.Words.Length - 1)
            {
                return null;
            }
        }
        return given with { Text = text[program.Index..end] };
    }

    /// <summary>A dialog also takes an unknown name, so that it is never opened for another subject than the text names.</summary>
    private (string Value, int Length)? ArgumentAt(string text, int space, string placeholder, bool takesAnyName)
    {
        if (!text.AsSpan(space).StartsWith(' '))
        {
            return null;
        }
        if (Quoted.Match(text, space + 1) is { Success: true } quoted)
        {
            return (quoted.Groups[1].Value.Replace(@"'\''", "'", StringComparison.Ordinal), quoted.Length);
        }
        IEnumerable<string> known = placeholder switch
        {
            "SERVICE" => _services.Concat(_services.Select(name => Display.Name(new(name)))),
            "NODE" => _nodes,
            _ => [],
        };
        if (known.Where(name => Follows(text, space, name)).MaxBy(name => name.Length) is { } found)
        {
            return (found, found.Length);
        }
        Match word = Word.Match(text, space + 1);
        bool isArgument = word.Success && word.Index == space + 1 && placeholder switch
        {
            "SERVICE" or "NODE" => takesAnyName,
            "FILE" => word.ValueSpan.ContainsAny('/', '.'),
            _ => true,
        };
        return isArgument ? (word.Value, word.Length) : null;
    }

    private static bool Follows(string text, int space, string word) => text.AsSpan(space).StartsWith(' ')
        && text.AsSpan(space + 1).StartsWith(word, StringComparison.Ordinal) && WordEnd.IsMatch(text, space + 1 + word.Length);
}
