using System.CommandLine;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Editing;
using Quorate.Cli.Files;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;

namespace Quorate.Cli.Config;

/// <summary><c>quorate config apply|show|history|diff</c>: the configuration of a running cluster, and what another one would change.</summary>
internal static class ConfigCommand
{
    private const int NoDifference = 0;
    private const int Differs = 1;
    private const int Unreadable = 3;

    /// <summary>Makes the command with its subcommands.</summary>
    public static Command Create() => new("config", "Show, edit, compare, apply or roll back the configuration.")
    {
        ApplyCommand.Create(), LiveConfiguration.Show(), LiveConfiguration.History(), Diff(), EditorCommand.Create(),
        RollbackCommand.Create(),
    };

    /// <summary>Compares two files and prints what lies between them.</summary>
    /// <returns>0 when the new one means the same, 1 when it differs, 3 when one of them gave no configuration.</returns>
    public static int Diff(string old, string present, bool asJson, TextWriter output, TextWriter error)
    {
        return Read(old, error) is { } before && Read(present, error) is { } after
            ? Print(before, after, null, asJson, output)
            : Unreadable;
    }

    private static int Print(
        ClusterConfiguration before, ClusterConfiguration after, SimulationView? simulation, bool asJson, TextWriter output)
    {
        ConfigurationDelta delta = ConfigurationDelta.Between(before, after);
        output.WriteLine(asJson
            ? JsonOutput.Text(ConfigDiffOutput.Json(before, after, delta, simulation?.Services))
            : ConfigDiffOutput.Text(before, after, delta, simulation?.Services));
        return delta.IsEmpty ? NoDifference : Differs;
    }

    private static Command Diff()
    {
        Argument<string[]> files = new("FILE")
        {
            Description = "A cluster.conf to compare with the active configuration, or two files: the old, then the new.",
            Arity = new ArgumentArity(1, 2),
        };
        Option<bool> json = new("--json") { Description = "Print the differences as JSON." };
        Command diff = new("diff",
            "Show what a new configuration would stop, start or reconfigure, and why. Exit: 0 no changes, "
            + "1 changes, 3 unreadable or no response.")
        {
            files, json,
        };
        diff.SetAction(async (parsed, cancellation) =>
        {
            await using StreamWriter output = new(Console.OpenStandardOutput());
            return parsed.GetRequiredValue(files) is [var old, var present]
                ? Diff(old, present, parsed.GetValue(json), output, Console.Error)
                : await DiffWithLiveAsync(parsed.GetRequiredValue(files)[0], parsed.GetValue(json), output, cancellation);
        });
        return diff;
    }

    private static async Task<int> DiffWithLiveAsync(string file, bool asJson, TextWriter output, CancellationToken cancellation)
    {
        if (ConfigurationFile.ReadText(file, Console.Error) is not { } edited
            || ConfigurationFile.Usable(file, edited, ResourceTypeCatalog.BuiltIn, Console.Error) is not { } after)
        {
            Console.Error.WriteLine($"quorate: cannot load {file}; nothing to compare");
            return Unreadable;
        }

        using ClusterApi api = ClusterApi.FromEnvironment();
        ConfigurationView? live = await api.GetConfigurationAsync(version: null, cancellation);
        if (live?.Text is not { } text || ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration is not { } before)
        {
            Console.Error.WriteLine(
                "quorate: cannot read the cluster's active configuration; check it with quorate config show");
            return Unreadable;
        }

        ConfigurationPreview preview = await PreviewRequest.SendAsync(api, edited, live.Version, cancellation);
        foreach (ConfigProblem finding in PreviewRequest.NodeFindings(preview))
        {
            Console.Error.WriteLine(ConfigurationFile.Format(file, finding));
        }

        if ((preview.Refusal ?? preview.ForceReason) is { } refusal)
        {
            Console.Error.WriteLine(EditText.Join([$"quorate: config apply would refuse this file: {refusal}"]));
        }

        return Print(before, after, preview.Simulation, asJson, output);
    }

    private static ClusterConfiguration? Read(string file, TextWriter error)
    {
        ClusterConfiguration? configuration = ConfigurationFile.ReadUsable(file, ResourceTypeCatalog.BuiltIn, error);
        if (configuration is null)
        {
            error.WriteLine($"quorate: cannot load {file}; nothing to compare");
        }

        return configuration;
    }
}
