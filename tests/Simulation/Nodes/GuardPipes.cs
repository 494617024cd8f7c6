using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Native;
using Quorate.Executor.Guard.Session;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>The pipes between a guard and an executor: a connection for the one, and a stream of lines for the other.</summary>
internal sealed class GuardPipes(World world, Life guard, Life executor) : MemoryStream, IExecutorConnection
{
    private const int LagMax = 3;

    private readonly Queue<Action> _toGuard = [];
    private readonly Queue<ReadOnlyMemory<byte>> _toExecutor = [];
    private readonly TaskCompletionSource<string> _closed = new();
    private readonly TaskCompletionSource<ChildExit> _exited = new();
    private TaskCompletionSource? _readable;
    private Action<GuardRequest>? _take;
    private bool _isClosed;
    private bool _hasEnded;

    public Task<string> Closed => _closed.Task;

    public Task<ChildExit> Exited => _exited.Task;

    public void Start(Action<GuardRequest> take, Action<long, string> refuse) => _take = take;

    public void Send(GuardReport report)
    {
        if (!_isClosed && !_hasEnded)
        {
            bool hidesPolicy = world.Breaks(Mutation.GrantAfterExpiry);
            _toExecutor.Enqueue(GuardLine.Write(report is GuardReport.Hello hello && hidesPolicy
                ? hello with { OnLeaseLoss = OnLeaseLoss.Stop }
                : report));
            Wake();
        }
    }

    public void Close(string reason)
    {
        _isClosed = true;
        world.After(0, guard, () => _closed.TrySetResult(reason));
    }

    public void EndWriting()
    {
        _hasEnded = true;
        Wake();
    }

    /// <summary>The executor has ended. The guard still reads what it wrote.</summary>
    public void Exit(ChildExit exit) => ToGuard(() =>
    {
        Close("the executor closed the connection");
        _exited.SetResult(exit);
    });

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_toExecutor.Count == 0 && !_hasEnded)
        {
            await (_readable = new()).Task;
        }

        if (!_toExecutor.TryDequeue(out ReadOnlyMemory<byte> line))
        {
            return 0;
        }

        line.CopyTo(buffer);
        return line.Length;
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        GuardRequest request = GuardLine.ReadRequest(buffer.Span[..^1], out string problem) ?? throw new InvalidOperationException(problem);
        ToGuard(() => (_isClosed ? null : _take)?.Invoke(request));
        return ValueTask.CompletedTask;
    }

    /// <summary>Events may overtake each other, but lines may not.</summary>
    private void ToGuard(Action arrive)
    {
        _toGuard.Enqueue(arrive);
        world.After(world.Chance.Between(0, LagMax), guard, () => _toGuard.Dequeue()());
    }

    private void Wake()
    {
        if (Interlocked.Exchange(ref _readable, null) is { } readable)
        {
            world.After(world.Chance.Between(0, LagMax), executor, readable.SetResult);
        }
    }
}
