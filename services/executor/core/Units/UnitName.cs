namespace Quorate.Executor.Core.Units;

/// <summary>The names of systemd units. Source: systemd.unit(5).</summary>
internal static class UnitName
{
    /// <summary>Completes a name as systemctl does: one without a type is a service.</summary>
    public static string Complete(string name) => name.Contains('.') && TypeOf(name) is "service" or "socket" or "target" or "device"
        or "mount" or "automount" or "swap" or "timer" or "path" or "slice" or "scope" ? name : $"{name}.service";

    public static string TypeOf(string name) => name[(name.LastIndexOf('.') + 1)..];

    public static string WithoutType(string name) => name[..name.LastIndexOf('.')];
}
