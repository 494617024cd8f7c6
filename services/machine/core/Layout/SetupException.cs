namespace Quorate.Machine.Core.Layout;

/// <summary>A setup step was refused or failed. The message is for the operator and contains no secret.</summary>
internal sealed class SetupException(string message) : Exception(message)
{
    /// <summary>True if a retry can succeed without action by the operator.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The other machine has responded with a certificate of another cluster.</summary>
    public bool IsForeign { get; init; }

    public static void ThrowIfAny(IEnumerable<string?> problems)
    {
        if (problems.OfType<string>().ToArray() is { Length: > 0 } found)
        {
            throw new SetupException($"checks failed, and nothing was changed:\n  {string.Join("\n  ", found)}");
        }
    }
}
