using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Contracts;
using Quorate.Model;

namespace Quorate.Cli.Display;

/// <summary>Shows the elapsed time and the current step of a long command on a terminal. Redirected output is unchanged.</summary>
internal static class ProgressLine
{
    private const string Erase = "\r\e[K";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public static Task<T> WhileAsync<T>(Task<T> work, string text) => WhileAsync(work, _ => Task.FromResult(text));

    public static Task<T> WhileAsync<T>(Task<T> work, ClusterApi api, ServiceName service) => WhileAsync(work, async cancellation =>
        await api.GetResourcesAsync(service, cancellation) is not { } view ? "waiting"
        : view.Resources.FirstOrDefault(resource => resource.State is "starting" or "stopping") is { } busy
            ? $"{busy.State} {busy.Resource} on {view.Service.Owner}"
            : view.Service.Reason);

    public static async Task<T> WhileAsync<T>(Task<T> work, Func<CancellationToken, Task<string>> describe)
    {
        if (!Terminal.IsInteractive || Console.IsErrorRedirected)
        {
            return await work;
        }

        using CancellationTokenSource done = new();
        Task showing = ShowAsync(describe, done.Token);
        try
        {
            return await work;
        }
        finally
        {
            await done.CancelAsync();

            // A failure to show progress must not replace the command's result.
            await showing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Console.Error.WriteAsync(Erase);
        }
    }

    private static async Task ShowAsync(Func<CancellationToken, Task<string>> describe, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        using PeriodicTimer timer = new(Interval);
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            string step = PlainText.Line(await describe(cancellation));
            string line = $"[{Terminal.Span(Stopwatch.GetElapsedTime(began))}] {step}";
            Console.Error.Write(Erase + PlainText.Shorten(line, Terminal.Width - 1));
        }
    }
}
