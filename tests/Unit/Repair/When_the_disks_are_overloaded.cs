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

    private static int SecondsUntilRemedy(Diagnosis diagnosis, Func<int, string> pressure)
    {
        Seconds time = new();
        RepairClock clock = new(time, () => pressure(time.Now));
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
