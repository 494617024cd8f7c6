using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Availability;
using Quorate.Tests.Unit.Scheduler;

namespace Quorate.Tests.Unit.Alerts;

public sealed class When_an_outage_ends
{
    /// <summary>The first checks end 10 s after the restart. A node of 0.5.0 does not say when the request passed.</summary>
    [Theory]
    [InlineData("<check name='c' tcp='127.0.0.1:80'/>", 250L, 250)]
    [InlineData("<check name='c' tcp='127.0.0.1:80'/>", 60_000L, 10_000)]
    [InlineData("<check name='c' tcp='127.0.0.1:80'/>", null, 10_000)]
    [InlineData("", null, 0)]
    public void It_is_dated_back_to_the_first_request_that_passed(string check, long? servedAfter, int expected)
    {
        Cluster cluster = new Cluster("a", "b").InForce(1, $"<service name='s'>{check}</service>").Running("s", "a");
        cluster.StatusFails("s");
        cluster.Ends("s", OperationOutcome.Succeeded, isRunning: false);
        OperationEnded started = Cluster.Report(cluster["s"], OperationOutcome.Succeeded) with { CheckResult = CheckResult.Pending };
        cluster.Decide("s", new ServiceEvent.OperationEnded(started));
        (ServiceRecord before, DateTimeOffset startedAt) = (cluster["s"], cluster.Now);
        cluster.Now += TimeSpan.FromSeconds(10);
        ServiceEvent.InventoryReported passed = new(new("a"), Cluster.Life("a"), new()
        {
            Service = before.Name, Epoch = before.Epoch, IsRunning = true, IsBusy = false, CheckResult = CheckResult.Passed,
            ServedAfterMilliseconds = servedAfter,
        });

        AvailabilityMark? mark = AvailabilityMark.Of(before, cluster.Decide("s", passed).Next, cluster.Situation("s"), passed);

        Assert.Equal((AvailabilityMark.Works, startedAt.AddMilliseconds(expected)), (mark?.Kind, mark?.At));
    }
}
