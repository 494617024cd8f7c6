using System.CommandLine;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Editing;

/// <summary>Asks an operator at a terminal before a change interrupts something. A script is never asked.</summary>
internal static class Confirmation
{
    public const string Declined = "it was not confirmed";

    private const int NamesMax = 20;

    public static bool IsPossible => !Console.IsInputRedirected && !Console.IsErrorRedirected;

    public static Option<bool> Option() => new("--yes") { Description = "Do not ask at a terminal before running services stop." };

    /// <summary>True if no running service would stop, or if the operator agrees.</summary>
    public static async Task<bool> AllowsAsync(SimulationView? simulation, CancellationToken cancellation)
    {
        string[] stops = [.. StopsIn(simulation)];
        IEnumerable<string> lines = stops.Take(NamesMax).Concat(stops.Length > NamesMax ? [$"  and {stops.Length - NamesMax} more"] : []);
        return stops is []
            || await AskAsync(EditText.Join(["This change interrupts running services:", .. lines, "Apply it?"]), cancellation);
    }

    public static async Task<bool> AskAsync(string question, CancellationToken cancellation)
    {
        Console.Error.Write($"{question} [y/N] ");
        return (await Task.Run(Console.ReadLine, cancellation).WaitAsync(cancellation))?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static IEnumerable<string> StopsIn(SimulationView? simulation) =>
        from service in simulation?.Services ?? []
        where service is { State: ServiceState.Started, IsUnrelated: false }
        let stopped = (service.Operations ?? []).Where(step => step.Action == "stop").Select(step => step.Resource).ToArray()
        where service.Action is "stop" or "restart" or "move" || stopped.Length > 0
        select $"  {service.Name} on {service.Owner}: " + service.Action switch
        {
            "stop" => "stops",
            "restart" => "restarts",
            "move" => $"moves to {service.Node}",
            _ => $"stops {string.Join(", ", stopped)}",
        };
}
