using System.CommandLine;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Files;
using Quorate.Cli.Setup;
using Quorate.Contracts;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;


namespace Quorate.Cli.Broker;

/// <summary><c>quorate broker users</c>: a user for each kind of program, and for operators and observers, each with what it needs and nothing else.</summary>
internal static class BrokerCommand
{
    public static Command Create() =>
        new("broker", "Set up the RabbitMQ brokers, and give clients access.") { CredentialsCommand.Create(), Users(), Separate() };

    private static Command Separate() => SetupCommand.Define(
        new("separate", "Replace the servers' broker cluster with independent brokers. Services keep running. Run it on a server."),
        (_, steps, machine) => new BrokerSeparation(steps, machine).RunAsync());

    private static Command Users()
    {
        BrokerOptions options = new();
        Command users = new(
            "users",
            "Create or update the broker's users and permissions. Generated passwords are written only to files; existing ones are kept.");
        options.AddTo(users);
        Option<bool> json = new("--json") { Description = "Print the list of users as JSON. With --print, it goes to standard error." };
        users.Options.Add(json);
        users.SetAction((parsed, cancellation) => RunAsync(parsed, options, parsed.GetValue(json), cancellation));
        return users;
    }

    private static async Task<int> RunAsync(ParseResult parsed, BrokerOptions options, bool asJson, CancellationToken cancellation)
    {
        NodeName[] nodes = [];
        if (parsed.GetValue(options.Configuration) is { } file)
        {
            if (ConfigurationFile.ReadUsable(file, ResourceTypeCatalog.BuiltIn, Console.Error) is not { } configuration)
            {
                return ExitCode.Refused;
            }

            nodes = [.. configuration.Nodes.Select(node => node.Name)];
        }

        // Only 0.5.0 wrote the file of this user.
        string former = BusPermissions.NameOf(BusParty.Rmtab, null);
        string formerFile = Path.Combine(parsed.GetRequiredValue(options.Secrets), former);
        bool isUpgrading = File.Exists(formerFile);
        BusGrant[] permissions = [.. BusPermissions.Of(parsed.GetValue(options.Prefix) ?? "", nodes, isUpgrading)
            .Where(grant => isUpgrading || grant.User != former)];
        string[] rotated = parsed.GetValue(options.Rotate) ?? [];
        if (rotated.Except(permissions.Select(permission => permission.User)).FirstOrDefault() is { } unknown)
        {
            Console.Error.WriteLine(
                $"quorate: there is no user '{unknown}' to rotate; the users are "
                + $"{string.Join(", ", permissions.Select(permission => permission.User))}");
            return ExitCode.Refused;
        }

        Uri broker = new(parsed.GetValue(options.Broker) ?? BrokerOptions.BrokerDefault);
        try
        {
            BrokerSecrets secrets = new(parsed.GetRequiredValue(options.Secrets), broker);
            BrokerUser[] users = [.. permissions.Select(permission => secrets.Keep(permission, rotated.Contains(permission.User)))];
            BrokerUser[] revoked = isUpgrading ? [] : [new(BusGrant.Nothing(former), AccessToken.NewSecret(), "", "")];
            byte[] definitions = BrokerDefinitions.Of([.. users, .. revoked], VirtualHostOf(broker), parsed.GetValue(options.Prefix) ?? "");
            await DeliverAsync(parsed, options, definitions, cancellation);
            await TellAsync(users, asJson, parsed.GetValue(options.Print) ? Console.Error : Console.Out);
            if (isUpgrading)
            {
                Console.Error.WriteLine(
                    "quorate: these permissions admit nodes of 0.5.0, so a node can speak for another. "
                    + $"When all nodes are upgraded, delete {formerFile} and repeat this command.");
            }

            return ExitCode.Done;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"quorate: {failure.Message}");
            return ExitCode.Refused;
        }
    }

    private static async Task DeliverAsync(ParseResult parsed, BrokerOptions options, byte[] definitions, CancellationToken cancellation)
    {
        if (parsed.GetValue(options.Print))
        {
            await using Stream output = Console.OpenStandardOutput();
            await output.WriteAsync(definitions, cancellation);
        }
        else if (parsed.GetValue(options.Management) is { } management)
        {
            await ManagementImport.SendAsync(new Uri(management), parsed.GetValue(options.ManagementPasswordFile), definitions, cancellation);
        }
        else
        {
            string control = parsed.GetValue(options.Control) ?? BrokerOptions.ControlDefault;
            string[] command =
                RabbitCluster.ImportCommand(parsed.GetValue(options.ControlNode) is { } node ? [control, "-n", node] : [control]);
            try
            {
                await SystemProgram.RunAsync(command, cancellation, TimeSpan.FromMinutes(1), definitions);
            }
            catch (SetupException failure)
            {
                throw failure.IsTransient ? new IOException(failure.Message) : new NoAnswerException(failure.Message);
            }
        }
    }

    private static async Task TellAsync(IReadOnlyList<BrokerUser> users, bool asJson, TextWriter writer)
    {
        if (asJson)
        {
            await writer.WriteLineAsync(JsonOutput.Text(JsonOutput.Array(users.Select(user =>
                new JsonObject { ["user"] = user.Grant.User, ["file"] = user.File, ["status"] = user.WhatBecame }))));
            return;
        }

        foreach (BrokerUser user in users)
        {
            await writer.WriteLineAsync($"{user.Grant.User}: {user.File} ({user.WhatBecame})");
        }
    }

    private static string VirtualHostOf(Uri broker) =>
        Uri.UnescapeDataString(broker.AbsolutePath.TrimStart('/')) is { Length: > 0 } named ? named : "/";
}
