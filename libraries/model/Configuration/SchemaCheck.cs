using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>Compares the elements that are not resources with <see cref="ClusterSchema"/>, and reports what no reader uses.</summary>
internal static class SchemaCheck
{
    public static void Check(XElement element, ElementSchema schema, ProblemList problems)
    {
        if ((schema.NoEffect ?? WhyUnused(element)) is { } reason)
        {
            problems.NoEffect(element, reason);
        }

        if (schema.NoEffect is not null)
        {
            return;
        }

        CheckText(element, problems);
        foreach (XAttribute attribute in element.Attributes().Where(attribute => !attribute.IsNamespaceDeclaration))
        {
            CheckAttribute(attribute, schema, problems);
        }

        foreach (XElement child in element.Elements())
        {
            if (schema.Children.FirstOrDefault(known => child.Name == known.Name) is { } known)
            {
                Check(child, known, problems);
            }
            else if (!schema.HasOwnChildCheck && !MisplacedElements.IsReported(child))
            {
                string hint = NearestName.Hint(child.Name.LocalName, schema.Children.Select(other => other.Name));
                problems.Warning(
                    ProblemCode.UnknownElement, child, $"<{child.Name}> is unknown in <{schema.Name}> and ignored with its content{hint}");
            }
        }
    }

    /// <summary>Reports text between tags, such as attributes after a stray <c>&gt;</c>, and characters lost in decoding.</summary>
    public static void CheckText(XElement element, ProblemList problems)
    {
        foreach (XText text in element.Nodes().OfType<XText>().Where(text => !string.IsNullOrWhiteSpace(text.Value)))
        {
            int line = ProblemList.LineOf(text) + text.Value.TakeWhile(char.IsWhiteSpace).Count(letter => letter == '\n');
            string finding = $"text in {element.Label()} is ignored; check for a mistyped tag";
            problems.Add(new(ConfigSeverity.Warning, ProblemCode.NotYetUsed, line, finding), element);
        }

        foreach (XAttribute attribute in element.Attributes().Where(attribute => attribute.Value.Contains('\uFFFD')))
        {
            problems.Warning(
                ProblemCode.BadValue,
                attribute,
                $"{element.Label()}: {attribute.Name} has a character that could not be decoded; declare the file's encoding or use UTF-8");
        }
    }

    private static void CheckAttribute(XAttribute attribute, ElementSchema schema, ProblemList problems)
    {
        string name = attribute.Name.ToString();
        if (schema.Ignored.TryGetValue(name, out string? reason))
        {
            // Switched off, these two ask for exactly what Quorate does.
            if (name is not ("clean_start" or "skip_undefined") || BooleanText.Parse(attribute.Value) != false)
            {
                problems.NoEffect(attribute, reason);
            }
        }
        else if ((name, attribute.Value) is ("agent", "fence_manual"))
        {
            problems.NoEffect(attribute, "a method with fence_manual is skipped; confirm manual fencing with quorate fence ack");
        }
        else if (!schema.Attributes.Contains(name)
            && (!schema.HasAgentOptions || schema.Attributes.Contains(name, StringComparer.OrdinalIgnoreCase)))
        {
            problems.Unknown(attribute, schema.Attributes.Concat(schema.Ignored.Keys));
        }
    }

    private static string? WhyUnused(XElement element) => element.Name.LocalName switch
    {
        "method" when !element.HasElements => "it has no <device>",
        "fencedevice" when element.Text("name") is null => "it has no name that a <device> could refer to",
        _ => null,
    };
}
