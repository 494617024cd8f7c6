using Quorate.Executor.Guard.Watchdogs;

namespace Quorate.Tests.Integration.Guard;

/// <summary>Source: the WDIOF flags of linux/watchdog.h; 0x8180 is set-timeout, magic close and keepalive.</summary>
public sealed class When_a_watchdog_is_classified
{
    [Theory]
    [InlineData("iTCO_wdt", 0x8180, "", "", true, 5000)]
    [InlineData("iTCO_wdt", 0x8180, "/proc/cpuinfo", "flags : fpu hypervisor lahf_lm", true, 0)]
    [InlineData("SBSA Generic Watchdog", 0x8180, "/sys/class/dmi/id/sys_vendor", "QEMU", true, 0)]
    [InlineData("i6300ESB timer", 0x8180, "", "", true, 0)]
    [InlineData("Software Watchdog", 0x8180, "", "", true, 0)]
    [InlineData("iTCO_wdt", 0x8080, "", "", false, 0)]
    [InlineData("iamt_wdt", 0x8580, "", "", false, 0)]
    [InlineData("IPMI", 0, "/sys/module/ipmi_watchdog/parameters/action", "reset\n", true, 5000)]
    [InlineData("IPMI", 0, "/sys/module/ipmi_watchdog/parameters/action", "none\n", false, 0)]
    [InlineData(null, 0, "", "", false, 0)]
    public void Only_independent_hardware_replaces_a_fence_device(
        string? identity, int flags, string file, string content, bool isSelfFencing, long watchdogMilliseconds)
    {
        WatchdogTrust trust = WatchdogTrust.Of(identity, (uint)flags, path => path == file ? content : "");

        WatchdogPromise promise = WatchdogPromise.Of(trust, TimeSpan.FromSeconds(5));

        Assert.Equal(new WatchdogPromise(isSelfFencing, watchdogMilliseconds, 5000 - watchdogMilliseconds), promise);
    }
}
