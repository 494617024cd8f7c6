namespace Quorate.Model;

/// <summary>When a node counts as flapping. The quorum replicas decide it, and the schedulers report it.</summary>
public static class NodeFlapping
{
    /// <summary>The number of losses within <see cref="Window"/> from which a node is flapping.</summary>
    public const int Threshold = 3;

    /// <summary>How long a loss counts. It leaves room for three reboots of a server.</summary>
    public static TimeSpan Window { get; } = TimeSpan.FromHours(1);

    /// <summary>The condition, in words.</summary>
    public static string Reason { get; } = FormattableString.Invariant($"lost {Threshold} times within {Window.TotalMinutes:0} minutes");
}
