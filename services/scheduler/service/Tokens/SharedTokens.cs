using System.Data.Common;
using Quorate.Hosting.Access;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Timing;

namespace Quorate.Scheduler.Service.Tokens;

/// <summary>This scheduler's copy of the stored tokens. It stays in use while the database is unavailable.</summary>
internal sealed class SharedTokens(UnitOfWorkFactory units, ApiAccess access) : BackgroundService, ISharedTokens
{
    /// <summary>A request finds a copy that is at most this old. A change is confirmed only after this time.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private (Task Done, long BegunAt)? _reading;
    private volatile Dictionary<string, StoredToken> _byHash = [];

    /// <summary>A caller's wait must end in real time, as must a token.</summary>
    public static TimeProvider Clock => TimeProvider.System;

    public async Task<AccessToken?> FindAsync(string secret, AccessToken? inFile)
    {
        if (inFile is not null && StoredToken.Of(inFile).IsOfMachine)
        {
            return inFile;
        }

        await RefreshAsync();
        byte[] hash = AccessToken.HashOf(secret);
        return _byHash.GetValueOrDefault(Convert.ToHexStringLower(hash)) is not { } stored ? inFile
            : stored.IsValidAt(Clock.GetUtcNow()) ? inFile ?? new(stored.Role, stored.Name, hash) { Services = stored.Services }
            : null;
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (access.IsProtected)
        {
            // A revoked token of the file must not be accepted after a restart.
            await ReadAsync();
            await base.StartAsync(cancellationToken);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(Clock) { PausesFirst = true }.EveryAsync(IdleInterval, _ => RefreshAsync(), stoppingToken);

    /// <summary>One query runs at a time, and nobody waits for one that is overdue.</summary>
    private Task RefreshAsync()
    {
        lock (_gate)
        {
            if (_reading is not { } reading || (reading.Done.IsCompleted && Clock.GetElapsedTime(reading.BegunAt) >= AgeMax))
            {
                _reading = reading = (Task.Run(ReadAsync), Clock.GetTimestamp());
            }

            TimeSpan left = AgeMax - Clock.GetElapsedTime(reading.BegunAt);
            return left <= TimeSpan.Zero ? Task.CompletedTask : EndedAsync(reading.Done.WaitAsync(left, Clock));
        }

        static async Task EndedAsync(Task wait) => await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReadAsync()
    {
        try
        {
            _byHash = (await units.Create().RunAsync(TokenStore.ReadAsync, CancellationToken.None)).ToDictionary(token => token.Hash);
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            // The status reports the outage.
        }
    }
}
