using System.CommandLine;
using Npgsql;
using Quorate.Cli.Files;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;

namespace Quorate.Cli.Setup;

/// <summary>The options of <c>quorate init</c>, and the cluster that they describe.</summary>
internal sealed class InitOptions
{
    private readonly Option<string?> _nodes = Text("--nodes", "A,B,C", "All node names, for a new cluster.conf. Default: this machine.");
    private readonly Option<string?> _name = Text("--name", "NAME", "The cluster's name, for a new cluster.conf. Default: quorate.");
    private readonly Option<string?> _config = Text("--config", "FILE", $"An existing cluster.conf. Default: {MachinePaths.ClusterConf}.");
    private readonly Option<string?> _node = Text("--node", "NAME", "This machine's node name. Default: its host name.");
    private readonly Option<string?> _servers =
        Text("--servers", "1|3", "How many machines run the control plane. Default: 3, or both of two nodes.")
            .AcceptOnlyFromAmong("1", "3");

    private readonly Option<string?> _database =
        Text("--database", "STRING|/FILE", "The connection string of an existing, empty database.");
    private readonly Option<string?> _broker =
        Text("--broker", "URL|/FILE", "An existing broker: amqps://[USER:PASSWORD@]HOST:PORT/VHOST.");
    private readonly Option<string?> _brokerNodes = Text("--broker-nodes", "HOST:PORT,...", "The other nodes of that broker's cluster.");
    private readonly Option<string?> _management =
        Text("--management", "URL|/FILE", "That broker's management API, to create users: https://ADMIN:PASSWORD@HOST:PORT.");

    private readonly Option<bool> _replicated = new("--replicated-queues")
    {
        Description = "Cluster the brokers of three servers, so that queued messages survive the loss of one. Recovery is slower.",
    };

    public IEnumerable<Option> All => [.. Texts, _replicated];

    private IEnumerable<Option<string?>> Texts => [_nodes, _name, _config, _node, _servers, _database, _broker, _brokerNodes, _management];

    /// <summary>Identifies the given options, so that a repeated init cannot silently ignore different ones; null if none.</summary>
    public string? Digest(ParseResult parsed) => All.All(option => parsed.GetResult(option) is null or { Implicit: true }) ? null
        : Secrets.Derive(
            string.Join('\n', Texts.Select(option => parsed.GetValue(option))) + (parsed.GetValue(_replicated) ? _replicated.Name : ""),
            "options");

    /// <summary>Plans a cluster whose only member is this machine. Changes nothing.</summary>
    public (ClusterRecord Cluster, string Configuration) Plan(ParseResult parsed)
    {
        (string text, ClusterConfiguration configuration) = ReadConfiguration(parsed);
        List<string> nodes = [.. configuration.Nodes.Select(node => node.Name.Value)];
        nodes.ForEach(MachineNames.Check);
        string self = parsed.GetValue(_node) ?? MachineNames.MatchHost(nodes, Environment.MachineName);
        if (!nodes.Contains(self))
        {
            throw new SetupException($"{self} is not among the nodes ({string.Join(", ", nodes)}); give this machine's name with --node");
        }

        string? database = Read(parsed, _database);
        string? broker = Read(parsed, _broker);
        string? management = Read(parsed, _management);
        CheckDatabase(database);
        CheckBroker(broker, management, parsed.GetValue(_brokerNodes));
        // A pair needs both of its own engines. With only one, two members would tolerate no failure.
        bool isSingle = parsed.GetValue(_servers) is { } count ? count == "1" : nodes.Count == 2 && (database is null) != (broker is null);
        bool hasStandbys = database is null && broker is null && !isSingle && !parsed.GetValue(_replicated);
        (string authority, string key) = Certificates.CreateAuthority(DateTimeOffset.UtcNow);
        ClusterRecord cluster = new()
        {
            Name = configuration.ClusterName,
            Authority = authority,
            Identities = IdentityStep.Enforced,
            PlannedNodes = nodes,
            Servers = [.. nodes.OrderBy(node => node != self).Take(isSingle ? 1 : ClusterRecord.ServersMax)],
            ServersWanted = isSingle ? 1 : ClusterRecord.ServersMax,
            RideThroughSeconds = RideThrough.SecondsDefault,
            HasStandbyBrokers = hasStandbys,
            HasTransientHints = hasStandbys,
            StartsRmtabOnDemand = true,
            UsesExistingDatabase = database is not null,
            Broker = broker,
            BrokerNodes = parsed.GetValue(_brokerNodes),
            RmtabPassword = AccessToken.NewSecret(),
            Secrets = new(key, AccessToken.NewSecret(), database, management),
        };
        cluster = cluster.Admit(self, AccessToken.NewSecret(), sponsor: null);
        return (cluster, cluster.IsPair ? NodeList.WithFenceDelay(text) : text);
    }

    private static Option<string?> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description };

    private static string? Read(ParseResult parsed, Option<string?> option) =>
        parsed.GetValue(option) is ['/', ..] file ? SecretFile.Read(file) : parsed.GetValue(option);

    private static void CheckDatabase(string? database)
    {
        const string Usage = "--database takes Host=...;Database=...;Username=...;Password=..., or the absolute path of such a file";
        NpgsqlConnectionStringBuilder? settings;
        try
        {
            settings = database is null ? null : new(database);
        }
        catch (Exception failure) when (failure is ArgumentException or KeyNotFoundException or FormatException)
        {
            throw new SetupException(Usage);
        }

        if (settings is { Host: null or "" })
        {
            throw new SetupException(Usage);
        }

        if (settings is { SslMode: not (SslMode.VerifyFull or SslMode.VerifyCA) })
        {
            Console.Error.WriteLine("quorate: warning: the database connection does not require verified TLS; add SSL Mode=VerifyFull");
        }
    }

    private static void CheckBroker(string? broker, string? management, string? nodes)
    {
        Uri? url = Url(broker, "amqp");
        SetupException.ThrowIfAny(
        [
            broker is null && (management ?? nodes) is not null ? "--management and --broker-nodes need --broker" : null,
            broker is not null && url is not { Segments.Length: <= 2 } ? "--broker takes a URL such as amqps://HOST:5671/VHOST" : null,
            url is not null && (url.UserInfo.Length > 0) == (management is not null)
                ? "--broker needs either USER:PASSWORD in its URL or --management, but not both" : null,
            management is not null && Url(management, "http")?.UserInfo.Contains(':') != true
                ? "--management takes a URL such as https://ADMIN:PASSWORD@HOST:15671" : null,
            nodes?.Split(',').Any(node => !IsHostAndPort(node)) == true
                ? "--broker-nodes takes HOST:PORT, separated by commas" : null,
        ]);
        if (url?.Scheme == "amqp")
        {
            Console.Error.WriteLine("quorate: warning: the broker connection is not encrypted; use amqps://");
        }
    }

    private static bool IsHostAndPort(string text) =>
        text.Equals(Url($"amqp://{text}", "amqp")?.Authority, StringComparison.OrdinalIgnoreCase);

    private static Uri? Url(string? text, string scheme) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Host.Length > 0 && (url.Scheme == scheme || url.Scheme == scheme + "s")
            ? url : null;

    private (string Text, ClusterConfiguration Configuration) ReadConfiguration(ParseResult parsed)
    {
        string[] nodes = (parsed.GetValue(_nodes) ?? parsed.GetValue(_node) ?? Environment.MachineName)
            .Split(',', StringSplitOptions.TrimEntries);
        Array.ForEach(nodes, MachineNames.Check);
        string name = parsed.GetValue(_name) ?? "quorate";
        string created = name.Any(char.IsControl) ? throw new SetupException("--name has a control character")
            : NodeList.Create(name, nodes);
        string? file = parsed.GetValue(_config) ?? (File.Exists(MachinePaths.ClusterConf) ? MachinePaths.ClusterConf : null);
        string text = file is null ? created
            : ConfigurationFile.ReadText(file, Console.Error) ?? throw new SetupException($"cannot read {file}; nothing was changed");
        if (text != created && (parsed.GetValue(_nodes) ?? parsed.GetValue(_name)) is not null)
        {
            throw new SetupException($"{file} already defines the cluster; omit --nodes and --name, or move the file away");
        }

        ConfigurationResult result =
            UnusableName.RefuseNew(ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn), active: null);
        SetupException.ThrowIfAny(result.Problems.Where(problem => problem.Severity == ConfigSeverity.Error)
            .Select(problem => ConfigurationFile.Format(file ?? "cluster.conf", problem)));
        return (text, result.Configuration ?? throw new SetupException($"{file} defines no cluster"));
    }
}
