namespace Quorate.Hosting.Access;

/// <summary>The outcome of a request to a quorum replica.</summary>
/// <param name="Body">Null if the request failed.</param>
/// <param name="Problem">Why it failed, with the URL.</param>
/// <param name="IsRefused">True if the replica rejects the token, or the token cannot be read.</param>
internal sealed record ReplicaResponse<T>(T? Body, string? Problem = null, bool IsRefused = false) where T : class;
