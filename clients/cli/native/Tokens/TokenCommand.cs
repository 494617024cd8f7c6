using System.CommandLine;
using System.Text.Json.Nodes;

using Quorate.Cli.Display;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;

namespace Quorate.Cli.Tokens;

/// <summary><c>quorate token new</c>: makes a token for the HTTP API.</summary>
internal static class TokenCommand
{
    private const string FileDefault = "tokens";

    /// <summary>The subcommand with its own one.</summary>
    public static Command Create() => new("token", "Manage the tokens of the HTTP API.")
    {
        ClusterTokenCommands.Add(), ClusterTokenCommands.List(), ClusterTokenCommands.Expire(), ClusterTokenCommands.Revoke(), New(),
    };

    private static Command New()
    {
        Option<string> role = new("--role")
        {
            Description = "The token's role.",
            HelpName = string.Join('|', ApiRole.All),
            Required = true,
        };
        Option<string> name = new("--name")
        {
            Description = "The token's name in logs: letters, digits and - _ . @",
            HelpName = "NAME",
            Required = true,
        };
        Option<string> file = new("--file")
        {
            Description = "The tokens file (Quorate:TokensFile) to append the token's hash to.",
            HelpName = "FILE",
            DefaultValueFactory = _ => FileDefault,
        };
        Option<bool> json = JsonOutput.Option();
        Command make = new("new", "Create a token in a tokens file, and print it once. It needs no cluster.")
        {
            role, name, file, json,
        };
        make.Validators.Add(typed =>
        {
            if (typed.GetValue(role) is { } typedRole && !ApiRole.All.Contains(typedRole))
            {
                typed.AddError($"--role must be one of {string.Join(", ", ApiRole.All)}");
            }

            if (typed.GetValue(name) is { } typedName && !AccessToken.IsName(typedName))
            {
                typed.AddError("--name takes 1 to 64 letters, digits and - _ . @");
            }
        });
        make.SetAction((parsed, cancellation) => MakeAsync(
            parsed.GetRequiredValue(role), parsed.GetRequiredValue(name), parsed.GetRequiredValue(file), parsed.GetValue(json),
            cancellation));
        return make;
    }

    private static async Task<int> MakeAsync(string role, string name, string file, bool asJson, CancellationToken cancellation)
    {
        string secret = AccessToken.NewSecret();
        AccessToken token = new(role, name, AccessToken.HashOf(secret));
        try
        {
            string before = File.Exists(file) ? await File.ReadAllTextAsync(file, cancellation) : "";
            string added = $"{(before.Length == 0 || before.EndsWith('\n') ? "" : "\n")}{token.Line}\n";
            // A file that no service would take is not made longer.
            TokenTable.Parse(before + added, file);
            await AppendAsync(file, added, cancellation);
        }
        catch (SettingsException wrong)
        {
            Console.Error.WriteLine($"quorate: {string.Join($"{Environment.NewLine}quorate: ", wrong.Problems)}");
            return ExitCode.Refused;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"quorate: {file} was not changed: {failure.Message}");
            return ExitCode.Refused;
        }

        Console.Out.WriteLine(
            asJson ? JsonOutput.Text(new JsonObject { ["token"] = secret, ["name"] = name, ["role"] = role, ["file"] = file }) : secret);
        return ExitCode.Done;
    }

    /// <summary>One write: a service that reads at this moment sees the line or does not.</summary>
    private static async Task AppendAsync(string file, string text, CancellationToken cancellation)
    {
        FileStreamOptions options = new() { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.Read, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        }

        await using FileStream stream = new(file, options);
        await stream.WriteAsync(System.Text.Encoding.UTF8.GetBytes(text), cancellation);
        stream.Flush(flushToDisk: true);
    }
}
