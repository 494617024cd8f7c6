using System.Collections.Immutable;
using System.CommandLine;
using Quorate.Cli.Files;
using Quorate.Cli.Timing;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Cli.Simulate;

/// <summary>
/// <c>quorate simulate CONF</c>: the plan for a membership, without a cluster. <c>quorate simulate</c>: what a running cluster would do.
/// </summary>
internal static class SimulateCommand
{
    /// <summary>The subcommand with its options.</summary>
    public static Command Create()
    {
        Argument<string?> file = new("CONF")
        {
            Description = "A cluster.conf to simulate offline. Default: simulate the running cluster.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string[]> down = Names("--down", "NODE,...", "Nodes to treat as down and fenced.");
        Option<string[]> running = Names("--running", "SERVICE=NODE,...",
            "With CONF: the services' current owners, including nodes that are down. Default: no service has run yet.");
        Option<string[]> attribute = Names("--attribute", "NODE:NAME=VALUE",
            "With CONF: a node attribute; all others are then unset. Default: all nodes meet all rules and have promotion scores.");
        Option<string[]> enable = Names("--enable", "SERVICE", "Without CONF: simulate enabling this service.");
        Option<string[]> disable = Names("--disable", "SERVICE", "Without CONF: simulate disabling this service.");
        Option<string[]> relocate = Names("--relocate", "SERVICE", "Without CONF: simulate relocating this service.");
        Option<string?> configuration = new("--config")
        {
            Description = "Without CONF: simulate applying this cluster.conf.",
            HelpName = "FILE",
        };
        Option<bool> json = new("--json") { Description = "Print the plan as JSON." };
        Command command = new(
            "simulate", "Preview service placement and node scores after a failure or command. Changes nothing.")
        {
            file, down, running, attribute, enable, disable, relocate, configuration, json,
        };
        command.Validators.Add(result =>
        {
            bool isLive = result.GetValue(file) is null;
            Option[] foreign = isLive ? [running, attribute] : [enable, disable, relocate, configuration];
            foreach (Option option in foreign.Where(option => result.GetResult(option) is { Implicit: false }))
            {
                result.AddError(isLive ? $"{option.Name} requires CONF"
                    : $"{option.Name} needs a running cluster and cannot be used with CONF");
            }
        });
        command.SetAction((parsed, cancellation) => parsed.GetValue(file) is { } path
            ? RunAsync(
                path, parsed.GetValue(down) ?? [], parsed.GetValue(running) ?? [], parsed.GetValue(attribute) ?? [], parsed.GetValue(json))
            : LiveSimulation.RunAsync(
                new LiveQuestion(
                    parsed.GetValue(down) ?? [], parsed.GetValue(enable) ?? [], parsed.GetValue(disable) ?? [], parsed.GetValue(relocate) ?? [], parsed.GetValue(configuration)),
                parsed.GetValue(json), cancellation));
        return command;
    }

    private static Option<string[]> Names(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value, DefaultValueFactory = _ => [] };

    private static async Task<int> RunAsync(string file, string[] down, string[] running, string[] attributes, bool asJson)
    {
        if (ConfigurationFile.ReadUsable(file, ResourceTypeCatalog.BuiltIn, Console.Error) is not { } configuration)
        {
            await Console.Error.WriteLineAsync($"quorate: cannot load {file}; nothing to simulate");
            return ExitCode.Refused;
        }

        if (!SimulateOptions.TryReadNodes(down, configuration, out ImmutableHashSet<NodeName> nodesDown, out string problem)
            || !SimulateOptions.TryReadRunning(running, configuration, out ImmutableDictionary<ServiceName, NodeName> owners, out problem)
            || !SimulateOptions.TryReadAttributes(attributes, configuration, out List<NodeAttributeValue> values, out problem))
        {
            await Console.Error.WriteLineAsync($"quorate: {problem}");
            return ExitCode.Usage;
        }

        OfflinePlan plan = OfflinePlanner.Plan(configuration, nodesDown, owners, values.Count == 0 ? null : values);
        await Console.Out.WriteLineAsync(asJson ? SimulateOutput.Json(plan) : SimulateOutput.Table(plan));
        IEnumerable<ClusterNode> lost = configuration.Nodes.Where(node => plan.IsQuorate && nodesDown.Contains(node.Name));
        foreach (string warning in TakeoverConditions.Of(configuration, lost))
        {
            await Console.Error.WriteLineAsync($"warning: {warning}");
        }

        return ExitCode.Done;
    }
}
