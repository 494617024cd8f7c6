using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Hosting;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_a_session_awaits_verification(RealEngines servers) : IClassFixture<RealEngines>
{
    [Fact, Trait("Rule", "S14")]
    public async Task No_row_is_locked_during_the_round_trip_and_the_transaction_commits_once()
    {
        QuorateOptions options = new() { Database = await servers.NewPostgresDatabaseAsync() };
        await using LampHost host = await LampHost.StartAsync(options);
        await using DbConnection other = await host.Database.OpenAsync();
        await other.ExecuteAsync("CREATE TABLE counter AS SELECT 0 AS value");
        ArbiterLooks looks = new(host.Services.GetRequiredService<IBusSender>(), options, TimeProvider.System);
        List<int> unlockedRows = [];
        await using IAsyncDisposable quorum = await host.Services.GetRequiredService<IBusEndpoints>().ConnectAsync(
            "quorum",
            endpoint => endpoint.Bounds(1, 1).On<RequestMembership>(async (request, _, _) =>
            {
                unlockedRows.Add((await other.QueryAsync<int>("SELECT value FROM counter FOR UPDATE SKIP LOCKED")).Count());
                looks.Hear(new QuorumDouble().Seen(request.Look));
            }));

        int value = await host.Work().RunAsync(
            async (work, _) =>
            {
                int next = await work.Connection.ExecuteScalarAsync<int>("UPDATE counter SET value = value + 1 RETURNING value");
                looks.Require(work, null);
                return next;
            },
            CancellationToken.None);

        Assert.Equal(1, unlockedRows[0]);
        Assert.Equal(1, value);
    }

    [Fact, Trait("Rule", "S14")]
    public async Task A_late_response_verifies_the_sessions_of_its_request_and_no_newer_one()
    {
        QuorateOptions options = new() { Database = await servers.NewPostgresDatabaseAsync() };
        await using LampHost host = await LampHost.StartAsync(options);
        ArbiterLooks looks = new(host.Services.GetRequiredService<IBusSender>(), options, TimeProvider.System);
        TaskCompletionSource<string> first = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using IAsyncDisposable quorum = await host.Services.GetRequiredService<IBusEndpoints>().ConnectAsync(
            "quorum", endpoint => endpoint.On<RequestMembership>((request, _, _) => Task.FromResult(first.TrySetResult(request.Look!))));
        Assert.False(await looks.PrepareAsync(1, default));
        Task<bool> newer = looks.PrepareAsync(2, default);

        looks.Hear(new QuorumDouble().Seen(await first.Task.WaitAsync(TimeSpan.FromSeconds(20))));

        Assert.True(await looks.PrepareAsync(1, default));
        Assert.False(await newer);
    }

    [Fact]
    public async Task Decisions_that_wait_together_share_one_request()
    {
        RecordingSender bus = new();
        ArbiterLooks looks = new(bus, new QuorateOptions(), new FakeTimeProvider());
        Task<bool>[] decisions = [.. Enumerable.Range(0, 20).Select(_ => looks.PrepareAsync(1, default))];

        looks.Hear(new QuorumDouble().Seen(Assert.IsType<RequestMembership>(Assert.Single(bus.Published)).Look));

        Assert.All(await Task.WhenAll(decisions), Assert.True);
    }

    private sealed class RecordingSender : IBusSender
    {
        public List<object> Published { get; } = [];

        public Task<bool> TryPublishAsync<T>(T message, CancellationToken cancellationToken) where T : class
        {
            Published.Add(message);
            return Task.FromResult(true);
        }

        public Task<bool> TrySendAsync<T>(T message, string exchangeName, CancellationToken cancellationToken) where T : class =>
            throw new NotSupportedException();

        public Task<SendOutcome> AskAsync<T>(T message, string exchangeName, CancellationToken cancellationToken) where T : class =>
            throw new NotSupportedException();
    }
}
