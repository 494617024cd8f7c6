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
    public static Command Create() => new("config", "Show, edit, compare, apply or undo changes of the configuration.")
    {
        ApplyCommand.Create(), LiveConfiguration.Show(), LiveConfiguration.History(), Diff(), EditorCommand.Create(),
        RollbackCommand.Create(), RevertCommand.Create(),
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
        Argument<string[]> files = new("FILE|VERSION")
        {
            Description = "A cluster.conf or stored version to compare with the active configuration, or two: the old, then the new.",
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
            (string[] sources, bool asJson) = (parsed.GetRequiredValue(files), parsed.GetValue(json));
            if (sources is not [var old, var present])
            {
                return await DiffWithLiveAsync(sources[0], asJson, output, cancellation);
            }

            return !sources.Any(source => VersionIn(source) is not null) ? Diff(old, present, asJson, output, Console.Error)
                : (await LoadAsync(old, cancellation), await LoadAsync(present, cancellation)) is ({ } before, { } after)
                    ? Print(before.Configuration, after.Configuration, null, asJson, output) : Unreadable;
        });
        return diff;
    }

    private static async Task<int> DiffWithLiveAsync(string file, bool asJson, TextWriter output, CancellationToken cancellation)
    {
        if (await LoadAsync(file, cancellation) is not var (edited, after))
        {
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
        foreach (ConfigProblem finding in PreviewRequest.NewFindings(preview))
        {
            Console.Error.WriteLine(ConfigurationFile.Format(file, finding));
        }

        if ((preview.Refusal ?? preview.ForceReason) is { } refusal)
        {
            Console.Error.WriteLine(EditText.Join([$"quorate: config apply would refuse this file: {refusal}"]));
        }

        return Print(before, after, preview.Simulation, asJson, output);
    }

    /// <summary>A file whose name is a number takes precedence.</summary>
    private static int? VersionIn(string source) =>
        source.All(char.IsAsciiDigit) && int.TryParse(source, out int version) && version > 0 && !File.Exists(source) ? version : null;

    private static async Task<(string Text, ClusterConfiguration Configuration)?> LoadAsync(string source, CancellationToken cancellation)
    {
        if (VersionIn(source) is { } version)
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            if (await api.GetConfigurationAsync(version, cancellation) is { Text: { } stored }
                && ClusterConfigurationReader.Read(stored, ResourceTypeCatalog.BuiltIn).Configuration is { } read)
            {
                return (stored, read);
            }

            Console.Error.WriteLine($"quorate: there is no version {version}; see quorate config history");
            return null;
        }

        if (ConfigurationFile.ReadText(source, Console.Error) is { } text
            && ConfigurationFile.Usable(source, text, ResourceTypeCatalog.BuiltIn, Console.Error) is { } configuration)
        {
            return (text, configuration);
        }

        Console.Error.WriteLine($"quorate: cannot load {source}; nothing to compare");
        return null;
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
