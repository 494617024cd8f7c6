using MassTransit;
using Microsoft.Extensions.Logging;
using Npgsql;
using Quorate.Hosting.Logging;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_MassTransit_logs_a_failure : IDisposable
{
    private readonly TaskCompletionSource _connectionEnd = new();
    private readonly RecordingLogger _log = new();
    private readonly TransportLogger _transport;

    public When_MassTransit_logs_a_failure() =>
        _transport = new TransportLogger(_log, new OutageLog(_log, "The broker", TimeProvider.System), _connectionEnd.Task);

    public void Dispose() => _log.Dispose();

    [Fact]
    public void An_outage_that_Quorate_reports_is_logged_at_debug_level()
    {
        Write(LogLevel.Warning, new NpgsqlException("no connection"));
        Write(LogLevel.Warning, new RabbitMqConnectionException("connection reset"));
        Write(LogLevel.Warning, null);
        Write(LogLevel.Error, new TaskCanceledException(), "S-FAULT");
        _connectionEnd.SetResult();
        Write(LogLevel.Error, new RabbitMqConnectionException("this connection is being replaced"));
        Write(LogLevel.Error, new OperationCanceledException());

        Assert.Equal(Enumerable.Repeat(LogLevel.Debug, 6), _log.Lines.Select(static line => line.Level));
    }

    [Fact]
    public void A_refusal_by_the_broker_is_logged_once_without_a_stack_trace()
    {
        OperationInterruptedException refusal = new(new ShutdownEventArgs(ShutdownInitiator.Peer, Constants.AccessRefused, "no access"));

        Write(LogLevel.Warning, new RabbitMqConnectionException("receive transport faulted", refusal));
        Write(LogLevel.Error, refusal);

        Assert.Equal([LogLevel.Warning, LogLevel.Debug], _log.Lines.Select(static line => line.Level));
        Assert.Contains("no access", _log.Lines.First().Text, StringComparison.Ordinal);
        Assert.Null(_log.Lines.First().Failure);
    }

    [Fact]
    public void An_unexpected_exception_keeps_its_level_and_stack_trace()
    {
        Exception[] failures = [new InvalidOperationException(), new IOException(), new TimeoutException()];

        Array.ForEach(failures, failure => Write(LogLevel.Error, failure));
        _connectionEnd.SetResult();
        Write(LogLevel.Error, failures[0]);

        Assert.Equal([.. failures, failures[0]], _log.Lines.Select(static line => line.Failure));
        Assert.All(_log.Lines, static line => Assert.Equal(LogLevel.Error, line.Level));
    }

    private void Write(LogLevel level, Exception? failure, string text = "R-FAULT") =>
        _transport.Log(level, default, text, failure, static (state, _) => state);
}
