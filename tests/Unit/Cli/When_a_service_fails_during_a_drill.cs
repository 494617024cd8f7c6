using Quorate.Cli.Drill;
using Quorate.Contracts;

namespace Quorate.Tests.Unit.Cli;

public sealed class When_a_service_fails_during_a_drill
{
    [Theory]
    [InlineData(ServiceState.Recoverable, "home", 1, true)]
    [InlineData(ServiceState.Recoverable, "home", -1, false)]
    [InlineData(ServiceState.Recoverable, "other", 1, false)]
    [InlineData(ServiceState.Stopping, "home", 1, false)]
    public void It_is_not_put_back_on_the_node_where_it_failed(ServiceState to, string node, int seconds, bool stays)
    {
        DateTimeOffset began = DateTimeOffset.UnixEpoch.AddDays(1);

        bool hasFailed = ForeignMoves.IsFailure(
            new()
            {
                Id = 1, At = began.AddSeconds(seconds), From = ServiceState.Started, To = to, Owner = new(node), Epoch = 2,
                Reason = "", Cause = "",
            },
            new("home"), began);

        Assert.Equal(stays, hasFailed);
    }
}
