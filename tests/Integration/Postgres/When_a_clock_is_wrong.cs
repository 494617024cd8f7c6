using Quorate.Hosting.Database;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Postgres;

public sealed class When_a_clock_is_wrong
{
    private readonly ManualTimeProvider _machine = new();

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void The_process_uses_the_time_of_the_database(int hours)
    {
        DatabaseClock clock = new(_machine);
        DateTimeOffset server = _machine.GetUtcNow().AddHours(-hours);

        clock.Observe(server, clock.GetTimestamp());
        _machine.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal((server.AddSeconds(5), TimeSpan.FromHours(hours)), (clock.GetUtcNow(), clock.Offset));
    }

    [Fact]
    public void A_late_response_does_not_set_the_time_back()
    {
        DatabaseClock clock = new(_machine);
        (DateTimeOffset server, long askedAt) = (_machine.GetUtcNow(), clock.GetTimestamp());

        _machine.Advance(TimeSpan.FromSeconds(8));
        clock.Observe(server, askedAt);

        Assert.Equal(TimeSpan.Zero, clock.Offset);
    }
}
