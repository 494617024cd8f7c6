using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Agents;

[Trait("Level", "2")]
public sealed class When_a_unit_is_restarted_by_systemd : UnitTest
{
    [SystemctlFact]
    public async Task Its_request_check_gets_a_new_start_period()
    {
        Systemd.Unit("app.service", Daemon);
        StopScenario service = await PrepareAsync(
            $"<systemd name='u' unit='app'/><check name='c' command='test ! -e {Node.Root}/slow' interval='1s' failures='2'/>");
        await service.SucceedAsync(NodeAction.Start);
        await Node.UntilAsync(() => Reported?.Facts?.Any(fact => fact.Name == "passed") == true, "the check passes");
        await Node.UntilAsync(() => Reported?.ServedAfterMilliseconds >= 0, "the node says since when");

        File.WriteAllText($"{Node.Root}/slow", "");
        Systemd.Run("restart app");

        await Node.UntilAsync(() => Reported?.Degradation?.Contains("start_period", StringComparison.Ordinal) == true, "it is starting");
        Assert.Null(Reported?.ServedAfterMilliseconds);
        Assert.Empty(Node.Failures);
    }
}
