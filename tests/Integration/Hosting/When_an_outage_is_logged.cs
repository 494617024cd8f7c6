using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Quorate.Hosting;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_an_outage_is_logged : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly LogBook _logs = new();
    private readonly OutageLog _outage;

    public When_an_outage_is_logged() => _outage = new OutageLog(_logs, "Reading", _time);

    public void Dispose() => _logs.Dispose();

    [Fact]
    public void Each_cause_has_one_line_and_the_end_has_one()
    {
        _outage.Succeeded();

        Fail("refused", "refused", "timeout", "refused", "timeout");
        _outage.Succeeded();
        _outage.Succeeded();

        Assert.Equal([Line("refused"), Line("timeout"), "1571 Reading works again after 5.0 s"], _logs.From(LogLevel.Information));
        Assert.Equal(5, _logs.Logged(1500).Count);
    }

    [Fact]
    public void The_next_outage_logs_the_same_cause_again()
    {
        Fail("refused");
        _outage.Succeeded();

        Fail("refused");

        Assert.Equal([Line("refused"), Line("refused")], _logs.From(LogLevel.Warning));
    }

    [Fact]
    public void A_cause_that_differs_in_every_attempt_is_logged_once_a_minute()
    {
        Fail([.. Enumerable.Range(1, 130).Select(static attempt => $"{attempt}")]);

        Assert.Equal("1 2 3 4 5 65 125".Split(' ').Select(Line), _logs.From(LogLevel.Information));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 3)]
    public void An_outage_that_the_database_reports_is_not_repeated(bool isReported, int lines)
    {
        DatabaseUnavailableException failure = new("no primary") { IsReported = isReported };

        _outage.Failed(failure).DispatchFailed("lamps", failure.Message);
        OutageLog.UnlessReported(_logs, failure).DispatchFailed("lamps", failure.Message);
        _outage.Succeeded();

        Assert.Equal(lines, _logs.From(LogLevel.Information).Count);
        Assert.Equal(2, _logs.Logged(1500).Count);
    }

    private static string Line(string cause) => $"1500 Outbox of lamps could not be read: {cause}";

    private void Fail(params string[] causes)
    {
        foreach (string cause in causes)
        {
            _outage.Failed(cause).DispatchFailed("lamps", cause);
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
