using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_relocated_service_starts_slowly
{
    [Theory]
    [InlineData(4, false, 0)]
    [InlineData(600, true, 0)]
    [InlineData(600, false, 1)]
    public void Message_59_is_raised_only_for_a_start_that_never_arrived(int seconds, bool isReported, int expected)
    {
        Cluster cluster = new Cluster("a", "b").Service("s").Running("s", "a");
        cluster.Command("s", CommandKind.Relocate, "b");
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        cluster.Place("s");
        if (isReported)
        {
            cluster.Inventory("s", "b", isBusy: true);
        }

        List<int> raised = [];
        for (int second = 0; second < seconds; second++)
        {
            cluster.Now += TimeSpan.FromSeconds(1);
            raised.AddRange(cluster.Decide("s", new ServiceEvent.DeadlineDue()).Raised());
        }

        Assert.Equal(Enumerable.Repeat(59, expected), raised);
    }
}
