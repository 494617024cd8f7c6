using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_responder_is_limited_to_a_clone
{
    [Theory]
    [InlineData("clone:db", true)]
    [InlineData("clone:db@n1", true)]
    [InlineData("primary:db", true)]
    [InlineData("clone:db2@n1", false)]
    [InlineData("service:db", false)]
    public void It_controls_the_instances_and_the_primary(string service, bool isPermitted)
    {
        CallerView caller = new() { Name = "team", Role = "responder", Services = [new("clone:db")] };

        Assert.Equal(isPermitted, CommandAccess.RefusalOf(caller, CommandCatalogue.Find("restart")!, new ServiceName(service)) is null);
    }
}
