using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Local;

namespace Quorate.Cli.Status;

/// <summary><c>status --watch</c>: redraws a terminal, or appends to redirected output, until interrupted.</summary>
internal static class StatusWatch
{
    private const int HeightMin = 5;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Returns true when interrupted, and false when <paramref name="read"/> finds nothing.</summary>
    public static async Task<bool> RunAsync(Func<Task<string[]?>> read, bool isJson, CancellationToken cancellation)
    {
        string[] shown = [];
        try
        {
            for (; ; await Task.Delay(Interval, cancellation))
            {
                if (await ReadAsync(read, isJson, cancellation) is not { } page)
                {
                    return false;
                }

                if (Terminal.IsInteractive && !isJson)
                {
                    Redraw(page);
                }
                else if (page.Length > 0 && !page.SequenceEqual(shown))
                {
                    Terminal.Write(isJson ? page : [.. page, ""]);
                }

                shown = page;
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return true;
        }
    }

    /// <summary>An error replaces the page, so that an old state is never shown as current.</summary>
    private static async Task<string[]?> ReadAsync(Func<Task<string[]?>> read, bool isJson, CancellationToken cancellation)
    {
        try
        {
            return await read();
        }
        catch (NoAnswerException failure) when (failure is not AccessRefusedException)
        {
            if (!isJson)
            {
                IEnumerable<string> local = (await LocalSurvey.ReadAsync(cancellation))?.Lines() ?? [];
                return [.. Terminal.Fit([$"NO CONNECTION, retrying: {failure.Message}", .. local], Terminal.Width)];
            }

            Console.Error.WriteLine($"quorate: {failure.Message}; retrying");
            return [];
        }
    }

    private static void Redraw(string[] page)
    {
        int room = Console.WindowHeight >= HeightMin ? Console.WindowHeight - 2 : page.Length;
        string hidden = page.Length > room ? $" {page.Length - room} more lines do not fit." : "";
        string footer = $"Updated {Terminal.Time(DateTimeOffset.Now, "HH:mm:ss")}. Ctrl-C quits.{hidden}";
        Console.Out.Write($"\e[H{string.Concat(page.Take(room).Append(footer).Select(line => $"\e[K{line}\n"))}\e[J");
    }
}
