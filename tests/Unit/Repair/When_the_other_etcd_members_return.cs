using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_the_other_etcd_members_return
{
    [Fact]
    public void The_wait_before_a_restart_begins_again()
    {
        TimeSpan wait = TimeSpan.FromSeconds(30);
        Diagnosis noneWorks = EngineDiagnosis.OfEtcd(responds: false, isVoter: null, hasSpace: true);
        Diagnosis othersWork = EngineDiagnosis.OfEtcd(responds: true, isVoter: true, hasSpace: true);
        Escalation waiting = new Escalation().Decide(noneWorks, TimeSpan.Zero).Next;

        (Escalation returned, Remedy remedy) = waiting.Decide(othersWork, wait);

        Assert.Equal(Remedy.None, remedy);
        Assert.Equal(Remedy.Restart, returned.Decide(othersWork, 2 * wait).Remedy);
        Assert.Equal(Remedy.Restart, waiting.Decide(noneWorks, wait).Remedy);
    }
}
