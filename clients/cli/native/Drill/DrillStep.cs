using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Cli.Waiting;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Cli.Drill;

/// <summary>One step of a drill. It returns its result in words, or throws a <see cref="DrillException"/>.</summary>
internal sealed record DrillStep(string Title, Func<CancellationToken, Task<string>> RunAsync)
{
    public const string RequestPrefix = "drill-";

    /// <summary>Enough for a server to boot.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static CommandRequest Request(NodeName? node = null) =>
        new() { RequestId = $"{RequestPrefix}{Guid.NewGuid():N}", Node = node?.Value };

    public static void Require(CommandReply reply)
    {
        if (reply.Result != ResultCode.Success)
        {
            throw new DrillException(string.Join("; ", reply.Reasons ?? ["no result in time"]))
            {
                IsTransient = reply.Result is ResultCode.Again or ResultCode.Deadlock or ResultCode.AlreadyRunning,
            };
        }
    }

    public static async Task RequireAsync(MoveWait wait, CancellationToken cancellation) =>
        DrillException.ThrowIf(!await wait.RunAsync(TimeMax, cancellation), MoveWatch.Describe(wait.Watch.Open));

    /// <summary>Outlasts a failover of the control plane.</summary>
    public static async Task<string> UntilAsync(Func<Task<bool>> isDone, CancellationToken cancellation)
    {
        for (long began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < TimeMax; await Task.Delay(Interval, cancellation))
        {
            try
            {
                if (await isDone())
                {
                    return $"took {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s";
                }
            }
            catch (NoAnswerException failure) when (failure is not AccessRefusedException)
            {
                // Asked again.
            }
        }

        throw new DrillException($"not done after {TimeMax.TotalMinutes} minutes; see quorate status");
    }
}

/// <summary>A drill cannot begin, or has found a fault.</summary>
internal sealed class DrillException(string message) : Exception(message)
{
    /// <summary>The service was busy with another operation.</summary>
    public bool IsTransient { get; init; }

    public static void ThrowIf(bool isFaulty, string message)
    {
        if (isFaulty)
        {
            throw new DrillException(message);
        }
    }
}
