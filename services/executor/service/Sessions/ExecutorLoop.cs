using System.Threading.Channels;
using Quorate.Contracts.Catalogue;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Guard;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Sessions;

/// <summary>
/// The life of an executor: it waits for its guard's word who this node is now, serves that incarnation until the guard ends it, and
/// begins again. Told to end, it leaves the cluster cleanly: all stopped, proven, and said goodbye.
/// </summary>
internal sealed class ExecutorLoop(SessionParts parts, IHostApplicationLifetime lifetime, ILogger<ExecutorLoop> logger) : BackgroundService
{
    /// <summary>What leaving may take beyond the guard's own stop deadline, once something has failed to stop.</summary>
    private static readonly TimeSpan LeaveMargin = TimeSpan.FromSeconds(5);

    /// <summary>What it may take as long as nothing has: longer than a guard lets services stop slowly, and less than the host gives.</summary>
    private static readonly TimeSpan LeaveTimeMax = TimeSpan.FromSeconds(290);

    /// <summary>Well below the guard's <c>--executor-timeout</c>.</summary>
    private static readonly TimeSpan KeepaliveInterval = TimeSpan.FromSeconds(5);

    /// <summary>Hellos that may wait; the newest is the one that counts.</summary>
    private const int HellosMax = 4;

    private readonly Channel<GuardHello> _hellos =
        Channel.CreateBounded<GuardHello>(new BoundedChannelOptions(HellosMax) { FullMode = BoundedChannelFullMode.DropOldest });

    private readonly Signal _guardLeft = new();
    private Signal _unproven = new();
    private ExecutorSession? _session;
    private GuardReport.HandOver? _toHandOver;
    private bool _isLeaving;

    /// <summary>The session of the newest incarnation; null before the first hello.</summary>
    public ExecutorSession? Current => Volatile.Read(ref _session);

    /// <summary>0 after a clean leave; anything else tells the guard that this executor ended without one.</summary>
    public int ExitCode { get; private set; } = 1;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    /// <summary>Serves until the guard is gone. When cancelled, leaves the cluster first.</summary>
    public async Task RunAsync(CancellationToken stoppingToken)
    {
        parts.Guard.HelloReceived += TakeHello;
        parts.Guard.HandingOver += TakeHandOver;
        parts.Guard.UnitChanged += unit => Current?.NoteChange(unit);
        parts.Guard.Ending += TakeEnding;
        parts.Guard.Ended += TakeEnded;
        parts.Guard.Unproven += TakeUnproven;
        parts.Guard.Disconnected += TakeDisconnected;
        try
        {
            await parts.Guard.StartAsync(stoppingToken);
            await ServeAsync(stoppingToken);
        }
        catch (IOException failure) when (!stoppingToken.IsCancellationRequested)
        {
            logger.GuardGone(failure.InnerException?.Message ?? failure.Message);
            lifetime.StopApplication();
        }
        catch (IOException)
        {
            // A status check can notice the lost guard after the disconnection has already been logged and has stopped the process.
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Told to end before the guard said hello: nothing runs here through us.
        }
    }

    private async Task ServeAsync(CancellationToken stopping)
    {
        while (true)
        {
            GuardHello hello = await _hellos.Reader.ReadAsync(stopping);
            while (_hellos.Reader.TryRead(out GuardHello? newer))
            {
                hello = newer;
            }

            if (TryBegin(hello) is not { } session)
            {
                _isLeaving = true; // without a goodbye: this side closes the connection, and it is not the guard that is gone
                lifetime.StopApplication();
                return;
            }

            Volatile.Write(ref _session, session);
            parts.Guard.SetLease(0, session.Incarnation); // none yet: the guard kills an executor that says nothing
            HandOverIfTold(session);
            logger.SessionBegins(hello.Greeting.Node.Value, hello.Greeting.Incarnation.Value, hello.Journal.Length, hello.Greeting.Containment);
            using CancellationTokenSource end = new();
            Task serving = session.RunAsync(end.Token);
            Task<bool> next = _hellos.Reader.WaitToReadAsync(stopping).RelayAsync();
            Task first = await KeepAliveAsync(session, Task.WhenAny(serving, next, _guardLeft.Task));
            bool hasGuardLeft = first != serving && _guardLeft.IsSet;
            if (hasGuardLeft)
            {
                await FollowGuardAsync(session, hello.Greeting);
            }
            else if (stopping.IsCancellationRequested && first != serving)
            {
                await LeaveAsync(session, hello.Greeting);
            }

            end.Cancel();
            await serving;
            session.Dispose();
            if (stopping.IsCancellationRequested || hasGuardLeft)
            {
                return;
            }

            await next;
        }
    }

    /// <summary>The guard restarts an executor that is silent without a lease. A deadline of 0 does not change the lease.</summary>
    private async Task<Task> KeepAliveAsync(ExecutorSession session, Task<Task> until)
    {
        while (!await parts.Clock.WaitAsync(until, KeepaliveInterval))
        {
            parts.Guard.SetLease(0, session.Incarnation);
        }

        return await until;
    }

    /// <summary>
    /// Null where this node's own files keep it from serving. Its guard starts the next executor, and stops what runs once the lease is over.
    /// </summary>
    private ExecutorSession? TryBegin(GuardHello hello)
    {
        try
        {
            return new ExecutorSession(parts, hello);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            logger.SessionNotSetUp(hello.Greeting.Node.Value, hello.Greeting.Incarnation.Value, failure.Message);
            parts.Messages.Raise(CatalogueMessage.TransitionNotInitialized, service: null);
            return null;
        }
    }

    /// <summary>Stops all, proves it, says goodbye. Heartbeats go on meanwhile: without them a service that stops slowly would get its machine reset.</summary>
    private async Task LeaveAsync(ExecutorSession session, GuardReport.Hello greeting)
    {
        _isLeaving = true;
        TellIfUnclean(session);
        logger.Leaving(greeting.Node.Value, session.MayRun.Length);
        using CancellationTokenSource limit = new(LeaveTimeMax, parts.Clock);
        _unproven = new();
        try
        {
            Task leaving = parts.Guard.LeaveAsync("executor shutdown requested", limit.Token);
            if (await Task.WhenAny(leaving, _unproven.Task) != leaving)
            {
                limit.CancelAfter(TimeSpan.FromMilliseconds(greeting.StopDeadlineMilliseconds) + LeaveMargin);
            }

            await leaving;
            await session.SayGoodbyeAsync(limit.Token);
            logger.Left(greeting.Node.Value, greeting.Incarnation.Value);
            ExitCode = 0;
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException or GuardRefusedException)
        {
            // No goodbye: the arbiter must find out by itself, and wait for what the guard promised.
            logger.LeftUnproven(greeting.Node.Value, failure.Message);
        }
    }

    /// <summary>Raises #67 where something still ran here: nobody had taken it over.</summary>
    private void TellIfUnclean(ExecutorSession session)
    {
        if (!session.MayRun.IsEmpty)
        {
            parts.Messages.Raise(CatalogueMessage.UncleanShutdown, service: null);
        }
    }

    /// <summary>The guard was told to end and has proven everything stopped: what is left is to say so, and to end well.</summary>
    private async Task FollowGuardAsync(ExecutorSession session, GuardReport.Hello greeting)
    {
        _isLeaving = true;
        TellIfUnclean(session);
        using CancellationTokenSource limit = new(LeaveMargin, parts.Clock);
        try
        {
            await session.SayGoodbyeAsync(limit.Token);
            logger.Left(greeting.Node.Value, greeting.Incarnation.Value);
            ExitCode = 0;
        }
        catch (OperationCanceledException failure)
        {
            logger.LeftUnproven(greeting.Node.Value, failure.Message);
        }

        lifetime.StopApplication();
    }

    /// <summary>Of a leave that this side asked for, the asking call hears by itself.</summary>
    private void TakeEnded(GuardReport.Ended ended)
    {
        if (ended.IsLeaving && !_isLeaving && Current?.Incarnation == ended.Incarnation)
        {
            _guardLeft.Set();
        }
    }

    private void TakeHello(GuardHello hello) => _hellos.Writer.TryWrite(hello);

    /// <summary>On the reading task: the session of that incarnation may be about to begin, and looks itself then.</summary>
    private void TakeHandOver(GuardReport.HandOver handOver)
    {
        Volatile.Write(ref _toHandOver, handOver);
        HandOverIfTold(Current);
    }

    private void HandOverIfTold(ExecutorSession? session)
    {
        if (Volatile.Read(ref _toHandOver) is { } told && session?.Incarnation == told.Incarnation && Interlocked.CompareExchange(ref _toHandOver, null, told) == told)
        {
            logger.HandingOver(parts.Settings.Node.Value, session.MayRun.Length);
            session.HandOver();
        }
    }

    private void TakeEnding(GuardReport.Ending ending)
    {
        if (Current is not { } session || session.Incarnation != ending.Incarnation)
        {
            return;
        }

        // On the reading task and at once, so that nothing of this session can pass for the next incarnation's.
        session.Close();
        logger.IncarnationEnds(ending.Incarnation.Value, ending.Reason);
        if (!_isLeaving)
        {
            session.TellUncleanStops();
        }
    }

    private void TakeUnproven(GuardReport.Unproven unproven)
    {
        logger.StopUnproven(unproven.Incarnation.Value, string.Join("; ", unproven.Reasons));
        _unproven.Set();
    }

    private void TakeDisconnected(Exception? failure)
    {
        if (!_isLeaving)
        {
            logger.GuardGone(failure?.Message ?? "it closed the connection");
            lifetime.StopApplication();
        }
    }
}
