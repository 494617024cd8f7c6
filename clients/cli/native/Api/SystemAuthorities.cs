using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Quorate.Cli.Api;

/// <summary>.NET parses the system's certificate authorities even when it trusts none of them. That takes longer than a command.</summary>
internal static partial class SystemAuthorities
{
    /// <summary>Hides them from the native client, but not from its child processes. The managed program may need them.</summary>
    public static void ReplaceWith(string file)
    {
        if (RuntimeFeature.IsDynamicCodeSupported)
        {
            return;
        }

        // From its first change on, .NET keeps its own copy of the environment for child processes.
        Environment.SetEnvironmentVariable("SSL_CERT_FILE", Environment.GetEnvironmentVariable("SSL_CERT_FILE"));
        _ = SetVariable("SSL_CERT_FILE", file, overwrite: 1);
        _ = SetVariable("SSL_CERT_DIR", Path.GetDirectoryName(file) ?? "", overwrite: 1);
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);
}
