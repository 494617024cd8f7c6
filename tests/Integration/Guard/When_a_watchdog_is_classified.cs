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

    [Theory]
    [InlineData("", "", "watchdog")]
    [InlineData("Software Watchdog:0x8180,iTCO_wdt:0x8180", "", "watchdog1 watchdog")]
    [InlineData("Software Watchdog:0x8180,i6300ESB timer:0x8180", "", "watchdog1 watchdog")]
    [InlineData("iTCO_wdt:0x8180,Software Watchdog:0x8180", "", "watchdog watchdog1")]
    [InlineData("iamt_wdt:0x8580,Software Watchdog:0x8180", "", "watchdog1 watchdog")]
    [InlineData("Software Watchdog:0x8180,iamt_wdt:0x8580", "", "watchdog")]
    [InlineData("Software Watchdog:0x8180", "reset", "watchdog watchdog0")]
    public void The_best_device_is_tried_first(string devices, string ipmiAction, string expected)
    {
        Dictionary<string, string> files = new() { [WatchdogTrust.IpmiAction] = ipmiAction };
        foreach ((int number, string device) in devices.Split(',', StringSplitOptions.RemoveEmptyEntries).Index())
        {
            files[$"/sys/class/watchdog/watchdog{number}/identity"] = device.Split(':')[0] + "\n";
            files[$"/sys/class/watchdog/watchdog{number}/options"] = device.Split(':')[1] + "\n";
        }

        IEnumerable<string> paths = WatchdogChoice.Of(path => files.GetValueOrDefault(path, ""));

        Assert.Equal(expected, string.Join(' ', paths.Select(Path.GetFileName)));
    }

    [Theory]
    [InlineData("Software Watchdog", "0", "1 10")]
    [InlineData("Software Watchdog", "-1", "1 -1")]
    [InlineData("iTCO_wdt", "0", "0 0")]
    public void Only_softdog_makes_a_hard_lockup_reboot_the_machine(string identity, string panic, string expected)
    {
        DirectoryInfo kernel = Directory.CreateTempSubdirectory("quorate-sysctl-");
        string[] files = [$"{kernel.FullName}/hardlockup_panic", $"{kernel.FullName}/panic"];
        File.WriteAllText(files[0], "0");
        File.WriteAllText(files[1], panic);

        LockupPanic.Enable(WatchdogTrust.Of(identity, 0x8180, _ => ""), kernel.FullName, new((_, _, _) => { }));
        string values = string.Join(' ', files.Select(File.ReadAllText));
        kernel.Delete(recursive: true);

        Assert.Equal(expected, values);
    }
}
