using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Core.Returning;

/// <summary>Why a machine stays out of the cluster. While the file exists, systemd starts none of its daemons and engines.</summary>
/// <param name="Kind">One of the constants.</param>
/// <param name="Text">Without a final period.</param>
/// <param name="Remedy">The next step for an operator.</param>
internal sealed record Exclusion(string Kind, string Text, string Remedy)
{
    public const string File = $"{MachinePaths.SetupDirectory}/excluded.json";

    public const string Copy = "copy";
    public const string Removed = "removed";
    public const string Replaced = "replaced";
    public const string OtherFounding = "other-founding";
    public const string Diverged = "diverged";

    public override string ToString() => $"{Text}. {Remedy}";
}
