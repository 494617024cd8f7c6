namespace Quorate.Executor.Core.Agents;

/// <summary>The guard's part of an <see cref="Contracts.V1.ExternalStarter"/>. It travels as one line of an action's output.</summary>
internal sealed record Starter(string Reason, string Remedy, bool IsCertain = true)
{
    /// <summary>The guard runs this action itself, and never passes it to an agent.</summary>
    public const string Action = "find-starters";

    private const string Shutdown = "shutdown";

    /// <summary>True if the setting does not start the resource, but stops it too early. An older executor skips such a line.</summary>
    public bool IsShutdownConflict { get; init; }

    public static IEnumerable<Starter> Parse(string output) =>
        from line in output.Split('\n')
        let fields = line.Split('\t')
        where fields is [_, _, _] or [_, _, _, Shutdown]
        select new Starter(fields[0], fields[1], fields[2] == bool.TrueString) { IsShutdownConflict = fields[^1] == Shutdown };

    public string ToLine() => $"{Reason}\t{Remedy}\t{IsCertain}{(IsShutdownConflict ? $"\t{Shutdown}" : "")}\n";
}
