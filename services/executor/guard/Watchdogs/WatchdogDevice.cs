using System.Text;
using Quorate.Executor.Guard.Native;

namespace Quorate.Executor.Guard.Watchdogs;

/// <summary>A watchdog of the kernel, such as <c>/dev/watchdog</c>. Open, it is armed, and stays so when this process dies.</summary>
internal sealed unsafe class WatchdogDevice : IWatchdogDevice
{
    private const int NotOpen = -1;

    /// <summary>Closing after this byte disarms it ("magic close"); closing without it does not.</summary>
    private const byte MagicClose = (byte)'V';

    /// <summary>WDIOC_GETSUPPORT, which fills a struct watchdog_info: flags, firmware version and identity.</summary>
    private const nuint GetSupport = 0x80285700;
    private const int IdentityBytes = 32;

    private int _descriptor;

    private WatchdogDevice(int descriptor, TimeSpan timeout) => (_descriptor, Timeout) = (descriptor, timeout);

    /// <inheritdoc/>
    public TimeSpan Timeout { get; }

    /// <summary>Opens and arms a watchdog.</summary>
    /// <param name="path">The device.</param>
    /// <param name="timeoutSeconds">What is asked for; the device may round it, see <see cref="Timeout"/>.</param>
    /// <exception cref="WatchdogException">It cannot be opened, or is no watchdog; nothing is armed then.</exception>
    public static WatchdogDevice Open(string path, int timeoutSeconds)
    {
        int descriptor = Libc.Open(path, Libc.OpenWriteOnly | Libc.OpenCloseOnExec);
        if (descriptor < 0)
        {
            throw new WatchdogException(
                $"the watchdog {path} cannot be opened: {Libc.Failure("open").Message}; "
                + "check whether systemd (RuntimeWatchdogSec), sbd or watchdogd is using it");
        }

        int seconds = timeoutSeconds;
        string problem = Libc.DeviceControl(descriptor, Libc.WatchdogSetTimeout, &seconds) == 0
            ? "" : $"cannot set a timeout of {timeoutSeconds} s ({Libc.Failure("ioctl").Message})";
        int actual;
        if (Libc.DeviceControl(descriptor, Libc.WatchdogGetTimeout, &actual) != 0)
        {
            // A driver that sets it writes back what it set; one that does neither promises nothing that could be counted on.
            actual = problem.Length == 0 ? seconds : 0;
        }

        if (actual > 0)
        {
            return new WatchdogDevice(descriptor, TimeSpan.FromSeconds(actual));
        }

        Close(descriptor);
        throw new WatchdogException(
            $"{path} is not a usable watchdog: {(problem.Length == 0 ? "it does not report its timeout" : problem)}");
    }

    /// <summary>Classifies the device by its identity and flags.</summary>
    public WatchdogTrust ReadTrust()
    {
        int* support = stackalloc int[2 + (IdentityBytes / sizeof(int))];
        string? identity = Libc.DeviceControl(_descriptor, GetSupport, support) == 0
            ? Encoding.UTF8.GetString((byte*)(support + 2), IdentityBytes).Split('\0')[0]
            : null;
        return WatchdogTrust.Of(identity, (uint)support[0], WatchdogTrust.ReadSystemFile);
    }

    /// <inheritdoc/>
    public bool Feed()
    {
        int nothing = 0;
        return Libc.DeviceControl(_descriptor, Libc.WatchdogKeepAlive, &nothing) == 0;
    }

    /// <inheritdoc/>
    public void Disarm()
    {
        Close(_descriptor);
        _descriptor = NotOpen;
    }

    private static void Close(int descriptor)
    {
        byte magic = MagicClose;
        _ = Libc.Write(descriptor, &magic, 1);
        _ = Libc.Close(descriptor);
    }
}
