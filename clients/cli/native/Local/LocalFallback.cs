using Quorate.Cli.Api;
using Quorate.Cli.Display;

namespace Quorate.Cli.Local;

/// <summary>Adds the <see cref="LocalView"/> to a query that finds no scheduler or database.</summary>
/// <param name="survey">See <see cref="LocalSurvey.ReadAsync"/>. It is called at most once.</param>
/// <param name="error">Gets the view.</param>
/// <param name="delay">A query that takes longer is given up if no scheduler listens, rather than wait for each server in turn.</param>
internal sealed class LocalFallback(Func<Task<LocalView?>> survey, TextWriter error, TimeSpan delay)
{
    private static readonly TimeSpan SurveyDelay = TimeSpan.FromSeconds(1);

    private readonly Lazy<Task<LocalView?>> _view = new(survey);

    public LocalFallback(CancellationToken cancellation)
        : this(() => LocalSurvey.ReadAsync(cancellation), Console.Error, SurveyDelay)
    {
    }

    /// <summary>Returns the exit status.</summary>
    public async Task<int> RunAsync(Func<CancellationToken, Task<int>> ask, CancellationToken cancellation)
    {
        using CancellationTokenSource abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<int> query = ask(abandon.Token);
        try
        {
            if (await Task.WhenAny(query, Task.Delay(delay, cancellation)) != query && await Task.WhenAny(query, _view.Value) != query
                && await _view.Value is { } view && view.Servers.All(server => server.Reach != Reach.Listens))
            {
                await abandon.CancelAsync();
                await ((Task)query).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw new NoAnswerException("no response from any scheduler");
            }

            return await query;
        }
        catch (NoAnswerException silence) when (silence is not (AccessRefusedException or { InnerException: AccessRefusedException }))
        {
            if (await _view.Value is null)
            {
                throw;
            }

            error.WriteLine($"quorate: {silence.Message}");
            await ShowAsync();
            return ExitCode.NoAnswer;
        }
    }

    public async Task ShowAsync()
    {
        if (await _view.Value is { } view)
        {
            await error.WriteLineAsync(string.Join('\n', Terminal.Fit(view.Lines(), Terminal.Width)));
        }
    }
}
