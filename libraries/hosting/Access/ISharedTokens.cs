namespace Quorate.Hosting.Access;

/// <summary>The tokens, and the expiry times, that apply to the whole cluster.</summary>
internal interface ISharedTokens
{
    /// <summary>Null for a secret that is unknown or has expired.</summary>
    /// <param name="secret">What the caller sent.</param>
    /// <param name="inFile">Its entry in this process's tokens file.</param>
    Task<AccessToken?> FindAsync(string secret, AccessToken? inFile);
}
