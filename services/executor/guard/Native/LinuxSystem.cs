using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard.Native;

internal sealed class LinuxSystem : IGuardSystem
{
    public BootClock Clock => BootClock.Kernel;

    public Action<long> CreateAlarm(string name, Action expired) => new LeaseTimer(name, expired).Set;

    public string? Reboot() => Libc.Reboot(Libc.RebootRestart) == 0 ? null : Libc.Failure("reboot").Message;

    public void Abort(string message, Exception cause) => Environment.FailFast(message, cause);
}
