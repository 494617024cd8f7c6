using System.Text.Json.Nodes;

namespace Quorate.Machine.Service.Host;

/// <summary>Prints each step of a setup command and, except in a dry run, executes it.</summary>
internal sealed class SetupSteps(IHost host, bool isDryRun)
{
    public List<string> Descriptions { get; } = [];

    public bool IsDryRun => isDryRun;

    /// <summary>The fields that a command adds to its <c>--json</c> output.</summary>
    public JsonObject Result { get; } = [];

    /// <param name="description">In the imperative, without a capital.</param>
    /// <param name="step">Must be safe to repeat.</param>
    public Task RunAsync(string description, Func<Task> step)
    {
        host.Log(LogEvent.Progress, isDryRun ? $"would {description}" : $"- {description}");
        Descriptions.Add(description);
        return isDryRun ? Task.CompletedTask : step();
    }
}
