namespace Quorate.Quorum.Drivers;

/// <summary>Cancels work that takes too long, and reports that as a <see cref="TimeoutException"/>.</summary>
internal static class TimeLimit
{
    public static async Task<T> RunAsync<T>(
        TimeSpan timeMax, TimeProvider time, Func<CancellationToken, Task<T>> work, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = new(timeMax, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        try
        {
            return await work(either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException("no response in time");
        }
    }
}
