using System.Buffers;

namespace Quorate.Model.Editing;

/// <summary>The character offsets of an element, which the XML parser does not report.</summary>
/// <param name="Start">The first character of the start tag.</param>
/// <param name="Content">The first character after the start tag.</param>
/// <param name="End">The first character after the element.</param>
internal sealed record ElementSpan(int Start, int Content, int End)
{
    private static readonly SearchValues<char> NameEnd = SearchValues.Create(" \t\r\n/>");

    public bool IsEmptyTag => Content == End;

    /// <summary>The spans of all elements in document order. The text must be well-formed, without a document type.</summary>
    public static List<ElementSpan> In(string text)
    {
        List<ElementSpan> spans = [];
        Stack<int> open = [];
        for (int start = text.IndexOf('<'), end; start >= 0; start = text.IndexOf('<', end))
        {
            end = EndOfMarkup(text, start);
            if (text[start + 1] == '/')
            {
                int index = open.Pop();
                spans[index] = spans[index] with { End = end };
            }
            else if (text[start + 1] is not ('!' or '?'))
            {
                if (text[end - 2] != '/')
                {
                    open.Push(spans.Count);
                }

                spans.Add(new(start, end, end));
            }
        }

        return spans;
    }

    /// <summary>Each attribute, with the offsets of the white space before it and of its two quotes.</summary>
    public IEnumerable<(string Name, int Start, int Open, int Close)> Attributes(string text)
    {
        int start = Start + text.AsSpan(Start).IndexOfAny(NameEnd);
        while (text.IndexOf('=', start, Content - start) is >= 0 and var equals)
        {
            int open = equals + text.AsSpan(equals).IndexOfAny('"', '\'');
            int close = text.IndexOf(text[open], open + 1);
            yield return (text[start..equals].Trim(), start, open, close);
            start = close + 1;
        }
    }

    /// <summary>The offset after the last attribute, or after the name if there is none.</summary>
    public int EndOfAttributes(string text) => text.AsSpan(0, Content - 1).TrimEnd("/ \t\r\n").Length;

    private static int EndOfMarkup(string text, int start)
    {
        (string opening, string closing) = text.AsSpan(start + 1) switch
        {
            ['!', '-', ..] => ("<!--", "-->"),
            ['!', ..] => ("<![CDATA[", "]]>"),
            ['?', ..] => ("<?", "?>"),
            _ => ("", ""),
        };
        if (closing.Length > 0)
        {
            return text.IndexOf(closing, start + opening.Length, StringComparison.Ordinal) + closing.Length;
        }

        int at = start;
        while (text[at] != '>')
        {
            at = (text[at] is '"' or '\'' ? text.IndexOf(text[at], at + 1) : at) + 1;
        }

        return at + 1;
    }
}
