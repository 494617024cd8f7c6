namespace Quorate.Machine.Core.Repair;

/// <summary>The condition of this server. Its scheduler reads the file, and shares it through the database.</summary>
/// <param name="Server">This server.</param>
/// <param name="Servers">All that have joined.</param>
/// <param name="Engines">The kinds of engines that the servers run.</param>
/// <param name="At">Changes with every write, which shows that the checks run.</param>
/// <param name="Problems">Empty if all is well.</param>
internal sealed record ServerReport(string Server, string[] Servers, string[] Engines, DateTimeOffset At, ServerProblem[] Problems)
{
    /// <summary>See <see cref="Layout.ClusterRecord.IsPair"/>.</summary>
    public bool IsPair { get; init; }

    public string? Witness { get; init; }

    public string? ActiveBroker { get; init; }
}

/// <param name="Kind">An engine's kind, or disk, certificate, restart or version.</param>
/// <param name="Severity">One of the constants.</param>
/// <param name="Text">Names the server and the cause, without a final period.</param>
/// <param name="Remedy">The next step for an operator.</param>
internal sealed record ServerProblem(string Kind, string Severity, string Text, string Remedy)
{
    /// <summary>This server's instance of an engine gives no redundancy.</summary>
    public const string Down = "down";
    public const string Warning = "warning";
    public const string Note = "note";
}
