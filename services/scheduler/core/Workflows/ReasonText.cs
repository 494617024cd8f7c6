using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>Parts of the reasons and messages that several workflows write.</summary>
internal static class ReasonText
{
    public static string Text<T>(T value) where T : struct, Enum =>
        value is CommandKind.StopHold ? "stop" : value.ToString().ToLowerInvariant();

    public static string Because(string detail) => detail.Length == 0 ? "" : $": {detail}";

    public static string Culprit(OperationEnded report) =>
        (report.Resource is { } resource ? $" ({resource}{(report.ExitCode is { } code ? $", exit code {code}" : "")})" : "")
        + Because(report.Detail);

    public static string IdOf(Draft draft, NodeName node)
    {
        int id = draft.Situation.Configuration.FindNode(node)?.Id
            ?? draft.Situation.Membership.Nodes.FirstOrDefault(member => member.Name == node)?.Id ?? 0;
        return id.ToString(CultureInfo.InvariantCulture);
    }
}
