namespace Quorate.Contracts;

/// <summary>The values of <see cref="Views.ComponentView.State"/>.</summary>
public static class ComponentState
{
    /// <summary>Working.</summary>
    public const string Up = "up";

    /// <summary>Running, but unable to do all of its work.</summary>
    public const string Degraded = "degraded";

    /// <summary>The scheduler tried to use it and failed.</summary>
    public const string Unreachable = "unreachable";

    /// <summary>Its reports no longer arrive.</summary>
    public const string Unknown = "unknown";
}
