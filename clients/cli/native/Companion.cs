using System.Runtime.InteropServices;

namespace Quorate.Cli;

/// <summary>The managed program beside the native client, which has the <see cref="AdminCommands"/>.</summary>
internal static partial class Companion
{
    /// <summary>Replaces this process, which keeps its id, terminal and environment. Returns only on failure.</summary>
    public static int Execute(string[] args)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "quorate-admin");
        _ = Execv(program, [program, .. args, null]);
        string reason = Marshal.GetLastPInvokeErrorMessage();
        Console.Error.WriteLine($"quorate: cannot run {program}: {reason}. Install all programs of Quorate in one directory");
        return ExitCode.Refused;
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execv(string path, string?[] arguments);
}
