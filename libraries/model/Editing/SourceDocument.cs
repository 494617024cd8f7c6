using System.Xml;
using System.Xml.Linq;

namespace Quorate.Model.Editing;

/// <summary>An XML document whose changes are written back into its original text.</summary>
/// <remarks>
/// Saving an <see cref="XDocument"/> would normalize quotes, entities and line breaks within tags. Instead, callers change attributes,
/// remove elements and append elements under <see cref="Root"/>, and <see cref="Save"/> replaces only the characters concerned.
/// </remarks>
internal sealed class SourceDocument
{
    private readonly string _text;
    private readonly string _newLine;
    private readonly string _indentStep;
    private readonly Dictionary<XElement, Original> _originals;

    /// <exception cref="XmlException">The text is not well-formed.</exception>
    public SourceDocument(string text)
    {
        _text = text;
        _newLine = text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        Root = BoundedXml.Load(text, new() { DtdProcessing = DtdProcessing.Prohibit, XmlResolver = null })
            ?? throw new XmlException("The root element is missing.");
        _originals = Root.DescendantsAndSelf().Zip(ElementSpan.In(text))
            .ToDictionary(pair => pair.First, pair => new Original(pair.Second, AttributesOf(pair.First), [.. pair.First.Elements()]));
        _indentStep = Root.Elements().Select(child => IndentAt(_originals[child].Span.Start)).FirstOrDefault(step => step != "") ?? "  ";
    }

    public XElement Root { get; }

    public string Save()
    {
        List<string> parts = [];
        int copied = 0;
        foreach (Splice splice in Root.DescendantsAndSelf().Where(_originals.ContainsKey).SelectMany(Changes)
            .OrderBy(splice => splice.Start).ThenBy(splice => splice.End))
        {
            parts.AddRange(_text[copied..splice.Start], splice.Text);
            copied = splice.End;
        }

        return string.Concat(parts) + _text[copied..];
    }

    private IEnumerable<Splice> Changes(XElement element)
    {
        (ElementSpan span, OrderedDictionary<string, string> before, XElement[] children) = _originals[element];
        OrderedDictionary<string, string> after = AttributesOf(element);
        foreach ((string name, int start, int open, int close) in span.Attributes(_text))
        {
            string? value = after.GetValueOrDefault(name);
            if (value != before.GetValueOrDefault(name))
            {
                yield return value is null ? new(start, close + 1, "") : new(open + 1, close, Escape(value, _text[open]));
            }
        }

        if (Format(after.Where(attribute => !before.ContainsKey(attribute.Key))) is { Length: > 0 } attributes)
        {
            yield return new(span.EndOfAttributes(_text), span.EndOfAttributes(_text), attributes);
        }

        foreach (XElement removed in children.Where(child => child.Parent is null))
        {
            yield return Removal(_originals[removed].Span);
        }

        if (element.Elements().Where(child => !_originals.ContainsKey(child)).ToArray() is { Length: > 0 } added)
        {
            yield return Addition(element, added);
        }
    }

    /// <summary>Also removes the element's lines, unless they hold something else.</summary>
    private Splice Removal(ElementSpan span)
    {
        int lineEnd = _text.IndexOf('\n', span.End);
        return BeginsLine(span.Start) && lineEnd >= 0 && _text.AsSpan(span.End..lineEnd).IsWhiteSpace()
            ? new(LineStart(span.Start), lineEnd + 1, "")
            : new(span.Start, span.End, "");
    }

    private Splice Addition(XElement parent, XElement[] added)
    {
        (ElementSpan span, _, XElement[] siblings) = _originals[parent];
        string outer = IndentAt(span.Start);
        string inner = siblings.Select(sibling => _originals[sibling].Span.Start).Where(BeginsLine).Select(IndentAt).LastOrDefault()
            ?? outer + _indentStep;
        string lines = Format(added, inner);
        if (span.IsEmptyTag)
        {
            return new(span.EndOfAttributes(_text), span.End, $">{_newLine}{lines}{outer}</{parent.Name}>");
        }

        int endTag = _text.LastIndexOf('<', span.End - 1);
        return BeginsLine(endTag) ? new(LineStart(endTag), LineStart(endTag), lines) : new(endTag, endTag, _newLine + lines + outer);
    }

    private string Format(IEnumerable<XElement> elements, string indent) => string.Concat(
        from element in elements
        let rest = element.HasElements ? $">{_newLine}{Format(element.Elements(), indent + _indentStep)}{indent}</{element.Name}>" : "/>"
        select $"{indent}<{element.Name}{Format(AttributesOf(element))}{rest}{_newLine}");

    private static string Format(IEnumerable<KeyValuePair<string, string>> attributes) =>
        string.Concat(attributes.Select(attribute => $" {attribute.Key}=\"{Escape(attribute.Value, '"')}\""));

    private static string Escape(string value, char quote) => string.Concat(XmlConvert.VerifyXmlChars(value).Select(letter => letter switch
    {
        '&' => "&amp;",
        '<' => "&lt;",
        '>' => "&gt;",
        '\t' or '\n' or '\r' => $"&#{(int)letter};",
        _ when letter == quote => quote == '"' ? "&quot;" : "&apos;",
        _ => letter.ToString(),
    }));

    private static OrderedDictionary<string, string> AttributesOf(XElement element) =>
        new(element.Attributes().Select(attribute => KeyValuePair.Create(attribute.Name.ToString(), attribute.Value)));

    private int LineStart(int offset) => _text.LastIndexOf('\n', offset) + 1;

    private bool BeginsLine(int offset) => _text.AsSpan(LineStart(offset)..offset).IsWhiteSpace();

    private string IndentAt(int offset) => _text.Substring(LineStart(offset), _text.AsSpan(LineStart(offset)).IndexOfAnyExcept(' ', '\t'));

    private sealed record Original(ElementSpan Span, OrderedDictionary<string, string> Attributes, XElement[] Children);

    private sealed record Splice(int Start, int End, string Text);
}
