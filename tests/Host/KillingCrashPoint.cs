using System.Diagnostics;
using Quorate.Hosting.Crashing;

namespace Quorate.Tests.Host;

/// <summary>
/// Kills this process (SIGKILL: nothing is flushed, no finally runs) when it reaches a point that a test has laid out for it: an empty file called
/// <c>POINT:MessageType</c>, such as <c>committed:EnableService</c>. Tests only.
/// </summary>
/// <remarks>The file is renamed to <c>….struck</c> first, so one process dies of it, once, however many look at the directory.</remarks>
internal sealed class KillingCrashPoint(string directory) : ICrashPoint
{
    private const string Struck = ".struck";

    public void Reached(string point, string? messageType)
    {
        string file = Path.Combine(directory, $"{point}:{messageType}");
        if (File.Exists(file) && IsMine(file))
        {
            using Process self = Process.GetCurrentProcess();
            self.Kill();
            // SIGKILL takes a moment to arrive; nothing behind this point may run until it does.
            Thread.Sleep(Timeout.Infinite);
        }
    }

    private static bool IsMine(string file)
    {
        try
        {
            File.Move(file, file + Struck);
            return true;
        }
        catch (FileNotFoundException)
        {
            return false;
        }
    }
}
