using System.Text.Json.Nodes;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Model;

namespace Quorate.Cli.Drill;

/// <summary>Runs the steps of a drill and prints their results. With JSON, the progress goes to standard error.</summary>
internal sealed class DrillReport(bool isJson)
{
    private readonly JsonObject _result = [];
    private readonly List<JsonNode?> _steps = [];
    private readonly List<string> _skipped = [];
    private bool _hasFailed;

    public void Skip(string what)
    {
        _skipped.Add(what);
        Say($"Skipped: {what}");
    }

    public void Show(DrillStep[] plan)
    {
        _result["plan"] = JsonOutput.Array(plan.Select(step => step.Title));
        Array.ForEach(plan, step => Say($"Plan: {step.Title}"));
    }

    public void Refuse(string reason)
    {
        (_result["error"], _hasFailed) = (reason, true);
        Console.Error.WriteLine(PlainText.Line($"quorate: {reason}"));
    }

    public async Task RunAsync(DrillStep[] steps, bool stopsAtFailure, CancellationToken cancellation)
    {
        foreach (DrillStep step in steps.TakeWhile(_ => !(stopsAtFailure && _hasFailed)))
        {
            try
            {
                Add(step, isGood: true, await step.RunAsync(cancellation));
            }
            catch (Exception failure) when (failure is DrillException or NoAnswerException or OperationCanceledException)
            {
                Add(step, isGood: false, failure is OperationCanceledException ? "interrupted" : failure.Message);
            }
        }
    }

    /// <summary>Returns the exit status.</summary>
    public int End()
    {
        (_result["succeeded"], _result["steps"], _result["skipped"]) = (!_hasFailed, JsonOutput.Array(_steps), JsonOutput.Array(_skipped));
        Terminal.Write(isJson ? [JsonOutput.Text(_result)] : []);
        return _hasFailed ? ExitCode.Refused : ExitCode.Done;
    }

    private void Add(DrillStep step, bool isGood, string detail)
    {
        _hasFailed |= !isGood;
        _steps.Add(new JsonObject { ["step"] = step.Title, ["succeeded"] = isGood, ["detail"] = detail });
        Say($"{(isGood ? "OK" : "FAILED")}: {step.Title}: {detail}");
    }

    private void Say(string line) => (isJson ? Console.Error : Console.Out).WriteLine(PlainText.Line(line));
}
