namespace Quorate.Executor.Guard.Watchdogs;

/// <summary>Which failures a watchdog covers (rule S7).</summary>
/// <param name="IsSelfFencing">It resets the machine whether the guard hangs or dies.</param>
/// <param name="Limitation">Why it cannot replace a fence device; null if it can.</param>
/// <remarks>Source: Documentation/watchdog/watchdog-api.rst and include/uapi/linux/watchdog.h of the Linux kernel.</remarks>
internal sealed record WatchdogTrust(bool IsSelfFencing, string? Limitation)
{
    /// <summary>Linux's ipmi_watchdog implements magic close, but reports no flags.</summary>
    public const string Ipmi = "IPMI";
    public const string IpmiAction = "/sys/module/ipmi_watchdog/parameters/action";

    private const uint MagicClose = 0x0100;
    private const uint AlarmOnly = 0x0400;
    private const string Softdog = "Software Watchdog";

    /// <summary>Identities of devices that hypervisors provide.</summary>
    private static readonly string[] Emulated = ["i6300ESB", "IB700", "xen_wdt", "diag288", "z Watchdog", "pseries-wdt"];

    private static readonly string[] Hypervisors = ["QEMU", "KVM", "VMware", "Virtual", "Xen", "Amazon EC2", "Google Compute", "OpenStack"];

    /// <summary>True for softdog, which needs a processor that still takes interrupts.</summary>
    public bool IsKernelTimer { get; private init; }

    /// <summary>Classifies a device by the result of WDIOC_GETSUPPORT.</summary>
    /// <param name="identity">The driver's identity; null if the driver does not report one.</param>
    /// <param name="flags">The WDIOF flags.</param>
    /// <param name="readFile">Reads a file of /proc or /sys; empty if it is missing.</param>
    public static WatchdogTrust Of(string? identity, uint flags, Func<string, string> readFile) => identity switch
    {
        null => new(false, "its driver reports neither identity nor flags"),
        _ when (flags & AlarmOnly) != 0 => new(false, $"'{identity}' raises an alarm and does not reset the machine"),
        Ipmi when readFile(IpmiAction).Trim() is not ("reset" or "power_cycle" or "power_off") =>
            new(false, $"'{identity}' does not reset the machine; load the module ipmi_watchdog with action=reset"),
        not Ipmi when (flags & MagicClose) == 0 =>
            new(false, $"'{identity}' has no magic close, so it can be disarmed when the guard dies"),
        Softdog =>
            new(true, $"'{identity}' is a kernel timer, which stops when the machine pauses or the kernel hangs") { IsKernelTimer = true },
        _ when ContainsAny(identity, Emulated) || IsVirtualMachine(readFile) =>
            new(true, $"'{identity}' is a device of a virtual machine, which stops when the machine pauses"),
        _ => new(true, null),
    };

    /// <summary>The text of a system file; empty if it cannot be read.</summary>
    public static string ReadSystemFile(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    // A hypervisor can also emulate a chipset's watchdog, such as iTCO_wdt, so the identity is not enough.
    private static bool IsVirtualMachine(Func<string, string> readFile) =>
        readFile("/proc/cpuinfo").Contains(" hypervisor", StringComparison.Ordinal)
        || readFile("/sys/hypervisor/type").Length > 0
        || readFile("/proc/device-tree/compatible").Contains("dummy-virt", StringComparison.Ordinal)
        || ContainsAny(readFile("/sys/class/dmi/id/sys_vendor") + readFile("/sys/class/dmi/id/product_name"), Hypervisors);

    private static bool ContainsAny(string text, string[] names) =>
        names.Any(name => text.Contains(name, StringComparison.OrdinalIgnoreCase));
}
