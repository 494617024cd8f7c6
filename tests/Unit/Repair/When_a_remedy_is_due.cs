using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_a_remedy_is_due
{
    private static readonly Diagnosis Hung = new("hangs", TimeSpan.FromSeconds(30), Remedy.Restart, Remedy.Rebuild);

    [Fact]
    public void A_restart_comes_before_a_rebuild_and_the_waits_double()
    {
        List<(int, Remedy)> remedies = Play(200, _ => Hung);

        Assert.Equal([(30, Remedy.Restart), (61, Remedy.Rebuild), (122, Remedy.Restart), (183, Remedy.Rebuild)], remedies);
    }

    [Fact]
    public void A_fault_that_passes_gets_none() => Assert.Empty(Play(300, second => second % 25 == 0 ? Diagnosis.Working : Hung));

    [Fact]
    public void Time_spent_waiting_for_other_servers_does_not_count()
    {
        List<(int, Remedy)> remedies = Play(140, second => second is > 10 and < 100 ? new("has no majority") : Hung);

        Assert.Equal([(130, Remedy.Restart)], remedies);
    }

    [Fact]
    public void A_later_fault_begins_with_a_restart_again()
    {
        List<(int, Remedy)> remedies = Play(80, second => second == 40 ? Diagnosis.Working : Hung);

        Assert.Equal([(30, Remedy.Restart), (71, Remedy.Restart)], remedies);
    }

    [Fact]
    public void An_immediate_remedy_that_keeps_failing_slows_down_but_never_ends()
    {
        List<(int Second, Remedy)> remedies = Play(7200, _ => new("is empty", TimeSpan.Zero, Remedy.Rebuild));

        Assert.InRange(remedies.Count, 10, 25);
        Assert.InRange(remedies[^1].Second, 7200 - 660, 7200);
    }

    [Fact]
    public void A_new_occasion_does_not_inherit_the_long_waits()
    {
        Diagnosis empty = new("is empty", TimeSpan.Zero, Remedy.Rebuild);

        Assert.Contains((3000, Remedy.Rebuild), Play(3001, second => empty with { Occasion = second / 3000 }));
    }

    private static List<(int, Remedy)> Play(int seconds, Func<int, Diagnosis> diagnose)
    {
        Escalation escalation = new();
        List<(int, Remedy)> remedies = [];
        for (int second = 0; second < seconds; second++)
        {
            (escalation, Remedy remedy) = escalation.Decide(diagnose(second), TimeSpan.FromSeconds(second));
            if (remedy != Remedy.None)
            {
                remedies.Add((second, remedy));
            }
        }

        return remedies;
    }
}
