namespace Quorate.Machine.Core.Layout;

/// <summary>How far a cluster from release 0.5.0 has come in limiting each machine to its own job.</summary>
internal enum IdentityStep
{
    /// <summary>A server or the witness may still run release 0.5.0.</summary>
    None,

    /// <summary>All servers and the witness run this release, and accept both the former credentials and the limited ones.</summary>
    Offered,

    /// <summary>Every machine uses its limited credentials. A new cluster begins here.</summary>
    Enforced,
}
