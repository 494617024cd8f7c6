using Quorate.Model;

namespace Quorate.Cli.Import;

/// <summary>The value is the exit status that a finding causes.</summary>
internal enum FindingKind
{
    /// <summary>Not converted, without an effect on the services.</summary>
    Note = 0,

    Difference = 1,

    /// <summary>Left out, because it cannot run safely.</summary>
    Refused = 2,
}

/// <summary>What became of one element of the CIB. The text never contains a parameter's value, which may be a password.</summary>
internal sealed record Finding(FindingKind Kind, string Id, string Text)
{
    public override string ToString() => PlainText.Line($"{Kind.ToString().ToLowerInvariant()}: {Id}: {Text}");
}

/// <summary>Collects what an import does not convert exactly.</summary>
internal sealed class ImportReport
{
    private readonly List<Finding> _findings = [];

    /// <summary>The most serious first.</summary>
    public IEnumerable<Finding> Findings => _findings.Distinct().OrderByDescending(finding => finding.Kind);

    public int ExitCode => _findings.Select(finding => (int)finding.Kind).DefaultIfEmpty().Max();

    public void Note(string id, string text) => _findings.Add(new(FindingKind.Note, id, text));

    public void Differs(string id, string text) => _findings.Add(new(FindingKind.Difference, id, text));

    public void Refuse(string id, string text) => _findings.Add(new(FindingKind.Refused, id, text));
}
