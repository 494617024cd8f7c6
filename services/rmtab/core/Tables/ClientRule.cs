using System.Buffers;

namespace Quorate.Rmtab.Core.Tables;

/// <summary>What <c>rpc.mountd</c> can read back: it ends at a line that it does not understand, and loses what follows at the next unmount.</summary>
/// <remarks>Source: environment.md C.4; the lengths are those of nfs-utils, which cuts longer ones off.</remarks>
internal static class ClientRule
{
    private const int HostLengthMax = 1024;
    private const int PathLengthMax = 1024;

    /// <summary>Two separators and the count of ten characters come on top.</summary>
    private const int HostAndPathLengthMax = 2045 - 12;

    // Visible ASCII without the separator. Addresses and names have nothing else; what a crash leaves in a file has.
    private static readonly SearchValues<char> HostCharacters =
        SearchValues.Create([.. Enumerable.Range('!', '~' - '!' + 1).Select(static code => (char)code).Where(static character => character != ':')]);

    private static readonly SearchValues<char> NotInPaths = SearchValues.Create(":\n\0");

    /// <summary>Says in plain words why there can be no such line, or null.</summary>
    public static string? Breach(ReadOnlySpan<char> host, ReadOnlySpan<char> path) => path switch
    {
        _ when host.IsEmpty => "there is no host before the path",
        _ when host.ContainsAnyExcept(HostCharacters) => "the host contains an invalid character",
        not ['/', ..] => "the path is not absolute",
        [_, .., '/'] => "the path ends in a slash",
        _ when path.Contains(':') => "the path has a ':', which rpc.mountd takes for the end of the path",
        _ when path.ContainsAny(NotInPaths) || path.ContainsAnyExceptInRange('\0', '\xff') => "the path contains an invalid character",
        _ when host.Length > HostLengthMax || path.Length > PathLengthMax || host.Length + path.Length > HostAndPathLengthMax =>
            "it is longer than rpc.mountd reads",
        _ => null,
    };
}
