namespace Quorate.Machine.Core.Pair;

/// <summary>Why a server should lose a race.</summary>
/// <param name="Text">Follows the server's name, such as "has no carrier on eth0".</param>
/// <param name="IsOfNetwork">The peer may have the same one, because the network is down for both.</param>
internal sealed record Handicap(string Text, bool IsOfNetwork = false);
