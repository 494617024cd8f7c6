using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_the_disks_are_overloaded
{
    private const string Calm = "some avg10=99.06 avg60=11.40 avg300=7.17 total=1\nfull avg10=0.00 avg60=0.02 avg300=0.42 total=1\n";
    private const string Busy = "some avg10=84.47 avg60=85.65 avg300=85.31 total=2\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=1\n";

    [Theory]
    [InlineData(Calm, 45)]
    [InlineData(Busy, 450)]
    [InlineData("", 45)]
    [InlineData("some avg60=many", 45)]
    public void A_stalled_broker_is_restarted_later(string pressure, int seconds)
    {
        Assert.Equal(seconds, SecondsUntilRemedy(new BrokerSituation(BrokerState.Stalled, []).Diagnose(), _ => pressure));
    }

    [Fact]
    public void The_usual_wait_applies_again_when_the_load_has_gone()
    {
        Diagnosis stalled = new BrokerSituation(BrokerState.Stalled, []).Diagnose();

        Assert.Equal(135, SecondsUntilRemedy(stalled, second => second <= 100 ? Busy : Calm));
    }

    [Fact]
    public void A_remedy_without_a_wait_is_not_delayed()
    {
        Diagnosis superseded = new BrokerSituation(BrokerState.Works, []) { IsSuperseded = true }.Diagnose();

        Assert.Equal(0, SecondsUntilRemedy(superseded, _ => Busy));
    }

    [Theory]
    [InlineData("/proc/pressure/memory", Busy, true, false)]
    [InlineData("/proc/pressure/cpu", "some avg10=99.00 avg60=95.00", true, false)]
    [InlineData("/sys/fs/cgroup/system.slice/quorate-repair.service/cpu.pressure", Busy, true, false)]
    [InlineData("/proc/pressure/cpu", Busy, false, false)]
    [InlineData("/sys/fs/cgroup/quorate.slice/quorate-rabbitmq.service/cpu.pressure", Calm, true, true)]
    [InlineData("/sys/fs/cgroup/quorate.slice/quorate-rabbitmq.service/memory.pressure", Calm, true, true)]
    public void A_lack_of_processors_or_memory_counts_too(string file, string text, bool waitsLonger, bool isStarved)
    {
        RepairClock clock = new(new Seconds(), path => path == file ? text : "", EngineUnit.Broker);

        clock.Read();

        Assert.Equal((waitsLonger, isStarved), (clock.Shortage is not null, clock.IsEngineStarved));
    }

    [Fact]
    public void So_does_the_time_that_a_hypervisor_withholds() =>
        Assert.Equal(80, Pressure.StolenPercent("cpu  100 0 50 900 5 0 0 10 0 0", "cpu  115 0 55 999 5 0 0 90 0 0"));

    [Fact]
    public void A_start_advances_until_it_stands_still_or_has_failed_twice()
    {
        StartProgress? start = null;
        (int Process, int Demand)[] checks = [(1, 0), (1, 3), (1, 3), (2, 0), (2, 3), (3, 0), (3, 3)];

        Assert.Equal(
            [true, true, false, true, true, false, false],
            checks.Select(seen =>
                (start = StartProgress.After(start, seen.Process, TimeSpan.FromSeconds(seen.Demand), default)).IsAdvancing)
                .ToArray());
    }

    private static int SecondsUntilRemedy(Diagnosis diagnosis, Func<int, string> pressure)
    {
        Seconds time = new();
        RepairClock clock = new(time, path => path == "/proc/pressure/io" ? pressure(time.Now) : "", EngineUnit.Broker);
        (Escalation escalation, Remedy remedy) = new Escalation().Decide(diagnosis, clock.Read());
        while (remedy == Remedy.None && time.Now++ < 1000)
        {
            (escalation, remedy) = escalation.Decide(diagnosis, clock.Read());
        }

        return time.Now;
    }

    private sealed class Seconds : TimeProvider
    {
        public int Now { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Now;
    }
}
