using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Editing;

public sealed class When_the_history_of_the_configuration_is_read() : A_scheduler(null)
{
    private const string Off = """<service name="off" autostart="0"/>""";
    private const string Idle = """<service name="idle" autostart="0"/>""";

    [Fact]
    public async Task Each_version_has_a_summary_also_one_of_an_earlier_release()
    {
        await StartAsync(Off);
        await Cluster.First.ApplyAsync(Configurations.Text(2, Off, Idle));
        await Cluster.ExecuteAsync("UPDATE scheduler_configuration SET summary = NULL");

        await Cluster.AddReplicaAsync();
        await Cluster.First.ApplyAsync(Configurations.Text(3, Idle));

        Assert.Equal(
            ["removed service off", "added service idle", "the first version"],
            (await Cluster.First.ConfigurationHistoryAsync()).Select(version => version.Summary));
    }
}
