namespace Quorate.Tests.Integration.Guard;

/// <summary>A test that runs a systemd of its own. ./test does not install systemd, because a machine without it has its reasons.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SystemctlFactAttribute : FactAttribute
{
    public SystemctlFactAttribute() =>
        Skip = !File.Exists("/usr/bin/systemctl") ? "systemd is not installed"
            : Environment.UserName != "root" ? "hiding the machine's own systemd needs root"
            : null;
}
