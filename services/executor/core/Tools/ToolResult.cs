using Quorate.Executor.Core.Clones;

namespace Quorate.Executor.Core.Tools;

/// <summary>What a tool prints and returns, and the attributes after it.</summary>
internal sealed record ToolResult(LocalAttributes Next, int ExitCode = 0, string Output = "", string Error = "")
{
    /// <summary>Pacemaker's exit code for a wrong command line.</summary>
    public const int Usage = 64;

    /// <summary>Pacemaker's exit code for something that does not exist.</summary>
    public const int NoSuchObject = 105;
}
