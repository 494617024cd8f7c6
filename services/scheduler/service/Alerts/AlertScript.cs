using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Runs a program with an alert in its environment and on its standard input. Its output goes to the scheduler's log.</summary>
internal static class AlertScript
{
    /// <summary>EX_DATAERR of sysexits.h.</summary>
    private const int ExitRejected = 65;

    /// <summary>Linux refuses to start a program with a variable of more than 128 KiB.</summary>
    private const int VariableLengthMax = 8_192;

    /// <summary>The rest of the scheduler's environment can contain passwords.</summary>
    private static readonly string[] Inherited = ["PATH", "HOME", "LANG", "TZ"];

    public static async Task<AlertOutcome> RunAsync(string script, AlertView alert, CancellationToken ct)
    {
        JsonElement document = JsonSerializer.SerializeToElement(alert, JsonSerializerOptions.Web);
        using Process process = new() { StartInfo = new(script) { RedirectStandardInput = true } };
        IDictionary<string, string?> environment = process.StartInfo.Environment;
        foreach (string name in environment.Keys.Except(Inherited).ToList())
        {
            environment.Remove(name);
        }

        foreach (JsonProperty field in document.EnumerateObject())
        {
            environment[$"QUORATE_ALERT_{field.Name.ToUpperInvariant()}"] = string.Concat(field.Value.ToString().Take(VariableLengthMax));
        }

        try
        {
            process.Start();
            await WriteInputAsync(process, document.GetRawText(), ct);
            await process.WaitForExitAsync(ct);
            return new($"{script} exited with status {process.ExitCode}", process.ExitCode == 0, process.ExitCode == ExitRejected);
        }
        catch (Win32Exception failure)
        {
            return new($"cannot run {script}: {new Win32Exception(failure.NativeErrorCode).Message}");
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    private static async Task WriteInputAsync(Process process, string line, CancellationToken ct)
    {
        try
        {
            await using Stream input = process.StandardInput.BaseStream;
            await input.WriteAsync(Encoding.UTF8.GetBytes(line + '\n'), ct);
        }
        catch (IOException)
        {
            // A script need not read its input. Its exit status decides.
        }
    }
}
