using System.Diagnostics;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Upgrade;

/// <summary>A test that is skipped in a clone without the commit of a release.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ReleaseFactAttribute : FactAttribute
{
    public ReleaseFactAttribute(string version)
    {
        Version = version;
        using Process check = Process.Start(Script, ["--check", version]);
        check.WaitForExit();
        Skip = check.ExitCode == 0 ? null : $"this clone does not have the commit of release {version}";
    }

    public static string Script => Path.Combine(Lab.Root, "scripts", "build-release");

    public string Version { get; }
}
