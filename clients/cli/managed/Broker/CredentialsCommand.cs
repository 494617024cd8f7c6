using System.CommandLine;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Cli.Setup;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;

namespace Quorate.Cli.Broker;

/// <summary><c>quorate broker credentials</c>: what a client needs to connect to the brokers of an installed cluster.</summary>
internal static class CredentialsCommand
{
    public static Command Create()
    {
        Argument<string> role = new("ROLE")
        {
            Description = "An observer may query and receive events. An operator may also command, and a responder with an API token.",
        };
        role.AcceptOnlyFromAmong([.. ApiRole.OfPeople]);
        Option<bool> json = new("--json") { Description = "Print a credentials file, which also has the certificate authority." };
        Command command = new("credentials", "Print a client's URL for each broker, with the password. Run it on a server.") { role, json };
        command.SetAction((parsed, cancellation) => SetupCommand.ReportAsync(() => Console.Out.WriteLineAsync(
            Describe(new LocalMachine(SetupCommand.Host, cancellation), parsed.GetRequiredValue(role), parsed.GetValue(json)))));
        return command;
    }

    private static string Describe(LocalMachine machine, string role, bool asJson)
    {
        ClusterRecord cluster = machine.Store.FindCluster() ?? throw new SetupException(
            $"this machine was not set up by quorate init or join; use the file '{role}' that quorate broker users has written");
        // Some clients take only one URL, and the standby of a pair accepts no connections.
        string first = cluster.IsPair && machine.Store.IsBrokerStandby()
            ? cluster.Servers.FirstOrDefault(server => server != machine.Node, machine.Node)
            : machine.Node;
        string[] urls = BrokerAccounts.ClientUrls(cluster, Enum.Parse<BusParty>(role, ignoreCase: true), first);
        return !asJson ? string.Join('\n', urls) : JsonOutput.Text(new JsonObject
        {
            ["role"] = role,
            ["addresses"] = JsonOutput.Array(urls),
            ["certificateAuthority"] = cluster.Broker is null ? cluster.Authority : null,
        });
    }
}
