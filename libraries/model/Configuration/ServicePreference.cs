using Quorate.Contracts;

namespace Quorate.Model.Configuration;

/// <summary>A colocation that only ranks nodes. It never prevents a start, and never moves the other service.</summary>
/// <param name="Target">The other service; always a configured one.</param>
/// <param name="IsApart">True for <c>colocate="avoid"</c>, and false for <c>colocate="prefer"</c>.</param>
public sealed record ServicePreference(ServiceName Target, bool IsApart);
