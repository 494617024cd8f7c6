using System.Buffers;
using System.IO.Pipelines;
using System.IO.Pipes;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Session;
using Quorate.Executor.Service.Guard;

namespace Quorate.Tests.Integration.Guard;

/// <summary>Source: DESIGN rule S9. The end that a guard proved is worth nothing when its process exits before the line is out.</summary>
[Trait("Level", "2")]
public sealed class When_a_guard_says_its_last_word
{
    private const int AtOnce = 1000;

    [Fact]
    public async Task It_waits_for_a_line_that_is_taken_from_the_queue_and_not_yet_written()
    {
        using AnonymousPipeServerStream requests = new(PipeDirection.Out);
        using AnonymousPipeServerStream reports = new(PipeDirection.In);
        ExecutorSession session = new(Descriptor(requests), Descriptor(reports));
        session.Start(static _ => { }, static (_, _) => { });
        // Longer than any pipe holds: its first byte is read here while its last one cannot be written yet, and nothing is queued any more.
        session.Send(new GuardReport.Ended { Incarnation = new Incarnation("a"), Reason = new string('x', 2_000_000), IsLeaving = true });
        byte[] first = new byte[1];
        await reports.ReadExactlyAsync(first).AsTask().WaitAsync(GuardedNode.Patience);

        Task drained = session.DrainAsync(GuardedNode.Patience);
        bool wasDrained = drained.IsCompleted;
        session.EndWriting();
        long read = await CountAsync(reports).WaitAsync(GuardedNode.Patience);
        await drained.WaitAsync(GuardedNode.Patience);

        Assert.False(wasDrained);
        Assert.InRange(read, 2_000_000, long.MaxValue);
    }

    /// <summary>A lease that is renewed to the last moment may find the guard gone before its word is read.</summary>
    [Fact]
    public async Task It_is_heard_although_the_guard_reads_no_more()
    {
        using AnonymousPipeServerStream reports = new(PipeDirection.Out);
        using AnonymousPipeClientStream fromGuard = new(PipeDirection.In, reports.ClientSafePipeHandle);
        using StreamThatBreaks toGuard = new();
        await using GuardClient client = new(fromGuard, toGuard);
        Incarnation incarnation = new("a");
        await reports.WriteAsync(Hello(incarnation));
        await client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);

        Task<GuardReport.Ended> leaving = client.LeaveAsync("test", CancellationToken.None);
        client.SetLease(1_000);
        await toGuard.HasBroken.WaitAsync(GuardedNode.Patience);
        client.SetLease(2_000);
        await reports.WriteAsync(GuardLine.Write(Ended(incarnation)));

        Assert.Equal(incarnation, (await leaving.WaitAsync(GuardedNode.Patience)).Incarnation);
    }

    /// <summary>Its word and its end are then read in one go, and whoever waits for either may hear of the end first: mostly on a busy machine, which many at once make.</summary>
    [Fact]
    public Task It_is_heard_although_the_guard_is_gone_at_once() => Task.WhenAll(Enumerable.Range(0, AtOnce).Select(static async _ =>
    {
        Pipe reports = new();
        await using GuardClient client = new(reports.Reader.AsStream(), Stream.Null);
        Incarnation incarnation = new("a");
        await reports.Writer.WriteAsync(Hello(incarnation));
        await client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);

        Task<GuardReport.Ended> leaving = client.LeaveAsync("test", CancellationToken.None);
        reports.Writer.Write(GuardLine.Write(Ended(incarnation)));
        await reports.Writer.CompleteAsync();

        Assert.Equal(incarnation, (await leaving.WaitAsync(GuardedNode.Patience)).Incarnation);
    }));

    private static byte[] Hello(Incarnation incarnation) => GuardLine.Write(new GuardReport.Hello
    {
        Protocol = GuardLine.ProtocolVersion, Node = new NodeName("n1"), Incarnation = incarnation, ProvenEnded = [], StopDeadlineMilliseconds = 1_000,
        IsSelfFencing = false, WatchdogMilliseconds = 0, BootTimeMilliseconds = 0, LeaseDeadlineMilliseconds = 0, Containment = "none", Entries = 0,
        FindsStarters = true,
    });

    private static GuardReport.Ended Ended(Incarnation incarnation) => new() { Incarnation = incarnation, Reason = "test", IsLeaving = true };

    /// <summary>Takes one line and then none, as the pipe to a process that has ended.</summary>
    private sealed class StreamThatBreaks : MemoryStream
    {
        private readonly TaskCompletionSource _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private bool _isFull;

        public Task HasBroken => _broken.Task;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (_isFull)
            {
                _broken.TrySetResult();
                throw new IOException("Broken pipe");
            }

            _isFull = true;
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>The session closes it.</summary>
    private static int Descriptor(AnonymousPipeServerStream pipe)
    {
        int descriptor = (int)pipe.ClientSafePipeHandle.DangerousGetHandle();
        pipe.ClientSafePipeHandle.SetHandleAsInvalid();
        return descriptor;
    }

    private static async Task<long> CountAsync(Stream stream)
    {
        byte[] buffer = new byte[65_536];
        long count = 0;
        for (int read; (read = await stream.ReadAsync(buffer)) > 0;)
        {
            count += read;
        }

        return count;
    }
}
