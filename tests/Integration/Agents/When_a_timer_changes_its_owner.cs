using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Agents;

/// <summary>The start brings the facts of an earlier owner. Source: docs/daemons.md.</summary>
[Trait("Level", "2")]
public sealed class When_a_timer_changes_its_owner : UnitTest
{
    private const string Calendar = "OnCalendar=2020-06-01 UTC";

    private static readonly DateTimeOffset Due = new(2020, 6, 1, 0, 0, 0, TimeSpan.Zero);

    [SystemctlFact]
    public async Task A_run_on_another_node_is_not_repeated_although_the_local_stamp_is_older()
    {
        string stamp = Path.Combine(Directory.CreateDirectory($"{Node.Root}/.local/share/systemd/timers").FullName, "stamp-job.timer");
        File.WriteAllText(stamp, "");
        File.SetLastWriteTimeUtc(stamp, Due.AddDays(-1).UtcDateTime);

        await StartAsync(Due.AddSeconds(1), Calendar, "Persistent=true");

        Assert.Equal(("elapsed", "inactive"), (Systemd.Show("job.timer", "SubState"), Systemd.Show("job.service", "ActiveState")));
    }

    [SystemctlFact]
    public async Task A_missed_run_happens_without_Persistent_and_a_stop_reports_its_interruption()
    {
        string digest = await StartAsync(Due.AddDays(-1), Calendar);
        await Node.UntilAsync(() => Reported is { Facts: { } facts } && ValueOf(facts, "last-end") is null, "the run is reported");
        string? run = ValueOf(Reported?.Facts, "last-run");

        OperationEnded stop = await Node.OrderAsync(NodeAction.Stop, 2, digest);

        Assert.DoesNotContain("2020", run, StringComparison.Ordinal);
        Assert.Equal((OperationOutcome.Succeeded, run), (stop.Outcome, ValueOf(stop.Facts, "interrupted")));
        Assert.Empty(Directory.GetFiles($"{Systemd.Units}/job.timer.d"));
    }

    [SystemctlFact]
    public async Task An_interval_continues_instead_of_the_run_after_the_boot()
    {
        await StartAsync(DateTimeOffset.UtcNow.AddMinutes(-10), "OnBootSec=1", "OnUnitActiveSec=1h");

        Assert.Contains("OnActiveUSec=49min", Systemd.Show("job.timer", "TimersMonotonic"), StringComparison.Ordinal);
        Assert.Equal(("waiting", "inactive"), (Systemd.Show("job.timer", "SubState"), Systemd.Show("job.service", "ActiveState")));
    }

    private static string? ValueOf(IReadOnlyList<ResourceFact>? facts, string name) =>
        facts?.SingleOrDefault(fact => fact.Name == name)?.Value;

    /// <summary>Returns the digest of the configuration.</summary>
    private async Task<string> StartAsync(DateTimeOffset lastRun, params string[] timer)
    {
        Systemd.Unit("job.timer", ["[Timer]", "AccuracySec=1ms", .. timer]);
        Systemd.Unit("job.service", "[Service]", "Type=oneshot", "ExecStart=/bin/sleep 600");
        await Task.WhenAll(Systemd.StartAsync(), Node.StartAsync());
        string digest = Node.Configure("<systemd name='u' unit='job.timer'><action name='status' depth='*' interval='1h'/></systemd>");
        string[] names = ["first-start", "last-end", "last-run"];
        await Node.SendOperationAsync(new()
        {
            Service = new("service:web"), Epoch = 1, Attempt = 1, Action = NodeAction.Start, Node = new("n1"),
            Incarnation = Node.View.Incarnation.GetValueOrDefault(), ConfigurationDigest = digest, ConfigurationVersion = 1,
            Facts = [.. names.Select(name => new ResourceFact { Resource = "systemd:u", Name = name, Value = $"{lastRun:O}" })],
        });
        await Node.UntilAsync(() => !Node.Answers.IsEmpty, "the timer starts");
        Assert.True(Node.Answers.First().Outcome == OperationOutcome.Succeeded, Node.Answers.First().Detail);
        return digest;
    }
}
