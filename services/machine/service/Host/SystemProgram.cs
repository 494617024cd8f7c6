using System.Diagnostics;

namespace Quorate.Machine.Service.Host;

/// <summary>Runs system programs without a shell.</summary>
internal static class SystemProgram
{
    /// <summary>rabbitmqctl prints the cause after about 800 characters of general advice.</summary>
    private const int ExcerptCharactersMax = 2500;

    /// <summary>Longer than the stop timeout of quorate-node.</summary>
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(16);

    /// <summary>The path of a program in the directories that systemd searches; null if it is not installed.</summary>
    public static string? Find(string name) => "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin".Split(':')
        .Select(directory => Path.Combine(directory, name)).FirstOrDefault(File.Exists);

    /// <summary>Returns the standard output.</summary>
    /// <exception cref="SetupException">The program failed or timed out.</exception>
    public static async Task<string> RunAsync(
        string[] command, CancellationToken cancellation, TimeSpan? timeMax = null, byte[]? input = null)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeMax ?? TimeMax);
        ProcessStartInfo start = new(command[0], command[1..])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        };
        using Process process = Process.Start(start) ?? throw new SetupException($"cannot start {command[0]}");
        try
        {
            Task<string[]> reading = Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));

            // A program that ends without reading its input explains that in its output.
            await process.StandardInput.BaseStream.WriteAsync(input, limit.Token).AsTask()
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            process.StandardInput.BaseStream.Close();
            string[] output = await reading;
            await process.WaitForExitAsync(limit.Token);
            string excerpt = string.Concat((output[1] + output[0]).Trim().Take(ExcerptCharactersMax));
            return process.ExitCode == 0 ? output[0]
                : throw new SetupException($"{string.Join(' ', command)} exited with {process.ExitCode}: {excerpt}") { IsTransient = true };
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            cancellation.ThrowIfCancellationRequested();
            throw new SetupException($"{string.Join(' ', command)} did not finish within {(timeMax ?? TimeMax).TotalSeconds} s");
        }
    }
}
