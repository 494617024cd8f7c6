using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Cli.Import.Verification;
using Quorate.Model;

namespace Quorate.Cli.Import;

/// <summary>The report of an import, for an operator or a program.</summary>
internal static class ImportOutput
{
    public static string Report(PacemakerImport import, Comparison? comparison)
    {
        Finding[] findings = [.. import.Report.Findings];
        int clones = import.Services.Count(service => service.CloneOf is not null);
        string[] verification = comparison is null ? [] :
        [
            .. comparison.AssumedAttributes.Select(name => $"verify: the CIB has no value of {name}; 1000 is assumed on every node"),
            .. comparison.Differences.Select(line => $"placement: {line}"),
            $"verify: situations compared with crm_simulate: {comparison.Situations}, different placements: {comparison.Differences.Count}",
        ];
        string[] lines =
        [
            .. findings.Select(finding => finding.ToString()),
            $"services: {import.Services.Count - clones}, clones: {clones}, differences: {Count(FindingKind.Difference)}, "
                + $"refused: {Count(FindingKind.Refused)}",
            .. verification,
        ];
        return string.Concat(lines.Select(line => $"{PlainText.Line(line)}\n"));

        int Count(FindingKind kind) => findings.Count(finding => finding.Kind == kind);
    }

    public static string Json(PacemakerImport import, Comparison? comparison) => JsonOutput.Text(new JsonObject
    {
        ["configuration"] = import.Text,
        ["findings"] = JsonOutput.Array(import.Report.Findings.Select(finding => new JsonObject
        {
            ["kind"] = finding.Kind.ToString().ToLowerInvariant(),
            ["id"] = finding.Id,
            ["text"] = finding.Text,
        })),
        ["verification"] = comparison is null ? null : new JsonObject
        {
            ["situations"] = comparison.Situations,
            ["assumedAttributes"] = JsonOutput.Array(comparison.AssumedAttributes),
            ["differences"] = JsonOutput.Array(comparison.Differences),
        },
    }) + "\n";
}
