namespace Quorate.Executor.Core.Units;

/// <summary>How the last run of a unit ended. Source: systemd.exec(5), <c>$SERVICE_RESULT</c>.</summary>
/// <param name="Name">systemd's word.</param>
/// <param name="Status">The exit status of the main process; 0 if there is none.</param>
/// <param name="Signal">The signal that ended the main process; 0 if none did. A failed <c>ExecStop=</c> hides it from the name.</param>
internal sealed record UnitResult(string Name, int Status = 0, int Signal = 0)
{
    public static UnitResult Success { get; } = new("success");

    /// <summary><c>ExecCondition=</c> skips a start without failing it.</summary>
    public bool IsFailure => Name is not ("success" or "exec-condition");

    /// <summary>Continues a sentence about the unit; empty after a success.</summary>
    public string Suffix => this switch
    {
        { Name: "success" } => "",
        { Name: "exit-code", Status: > 0 } => $" (exit-code, status {Status})",
        { Signal: > 0 } => $" ({Name}, killed by signal {Signal})",
        _ => $" ({Name})",
    };
}
