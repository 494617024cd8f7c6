using Quorate.Executor.Guard.Agents;

namespace Quorate.Tests.Integration.Guard;

/// <summary>The story "reboot" of tests/Install/guests covers this with a real systemd.</summary>
public sealed class When_a_unit_stops_during_shutdown
{
    [Theory]
    [InlineData("stop", "stopping\n", "systemctl stop --job-mode=ignore-dependencies -- app")]
    [InlineData("stop", "degraded\n", "systemctl stop -- app")]
    [InlineData("stop", "", "systemctl stop -- app")]
    [InlineData("start", "stopping\n", "systemctl start -- app")]
    public async Task Only_then_the_stop_ignores_the_order_of_units(string action, string systemState, string expected)
    {
        string[] command = await UnitStop.AdaptAsync(["systemctl", action, "--", "app"], _ => Task.FromResult(systemState));

        Assert.Equal(expected, string.Join(' ', command));
    }
}
