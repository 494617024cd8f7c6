using System.Collections.Immutable;
using System.Xml;
using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>Gathers findings while a configuration is read.</summary>
internal sealed class ProblemList
{
    private readonly List<ConfigProblem> _problems = [];
    private readonly Dictionary<XObject, string> _lastCodes = [];

    /// <summary>Something was skipped or cannot work.</summary>
    public void Error(string code, XObject where, string text) => Add(ConfigSeverity.Error, code, where, text);

    /// <summary>The same for a message of the catalogue.</summary>
    public void Error(string code, XObject where, string text, params ImmutableArray<string> values) =>
        _problems.Add(new(ConfigSeverity.Error, code, LineOf(where), text) { Values = values });

    /// <summary>It works, perhaps not as meant.</summary>
    public void Warning(string code, XObject where, string text) => Add(ConfigSeverity.Warning, code, where, text);

    public void Add(ConfigSeverity severity, string code, int line, string text) => _problems.Add(new(severity, code, line, text));

    /// <summary>Adds a finding about an element. If that configures fencing, its public text omits the names.</summary>
    public void Add(ConfigProblem problem, XElement? about) => _problems.Add(about is not null && FenceElements.Contains(about)
        ? problem with { PublicText = FenceElements.WithoutNames(problem.Text, about) }
        : problem);

    /// <summary>All findings by line; those of one line in the order they were found.</summary>
    public ImmutableArray<ConfigProblem> InLineOrder() => [.. _problems.OrderBy(problem => problem.Line)];

    /// <summary>From 1; 0 where the reader kept no positions.</summary>
    public static int LineOf(XObject where) => ((IXmlLineInfo)where).LineNumber;

    /// <summary>The code of the latest finding about an element; null if there is none.</summary>
    public string? LastCodeOf(XObject where) => _lastCodes.GetValueOrDefault(where);

    private void Add(ConfigSeverity severity, string code, XObject where, string text)
    {
        _lastCodes[where] = code;
        Add(new(severity, code, LineOf(where), text), where as XElement ?? where.Parent);
    }
}
