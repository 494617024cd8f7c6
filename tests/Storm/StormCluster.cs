using System.Security;
using Quorate.Contracts;

namespace Quorate.Tests.Storm;

/// <summary>The cluster that a storm goes through: three nodes, services with different domains and policies, and a clone.</summary>
/// <param name="HasFenceDevices">Whether a management board and a power supply can cut each node's power.</param>
internal sealed record StormCluster(bool HasFenceDevices)
{
    /// <summary>The promoted role of the clone.</summary>
    public const string Primary = "primary:db";

    /// <summary>The hard follower of <see cref="Primary"/>.</summary>
    public const string Follower = "address";

    private const int AgentSeconds = 5;
    private const int StatusSeconds = 2;

    public IReadOnlyList<string> Nodes { get; } = ["n1", "n2", "n3"];

    /// <summary>The services that have a witness, by the names that commands use.</summary>
    public IReadOnlyList<string> Services { get; } = ["web", "mail", "files", "batch", "ledger", Follower, Primary];

    /// <summary>True for the layout of <c>./lab up --ha</c>.</summary>
    public bool IsReplicated { get; init; }

    public IReadOnlyList<string> QuorumReplicas => Numbered("quorum");

    public IReadOnlyList<string> Schedulers => Numbered("scheduler");

    public IReadOnlyList<string> Brokers => IsReplicated ? Numbered("rabbitmq") : ["rabbitmq"];

    public IReadOnlyList<string> Databases => IsReplicated ? Numbered("postgres") : ["postgres"];

    /// <summary>The name that commands use.</summary>
    public static string NameOf(ServiceName service) => service.Type == "service" ? service.Name : service.Value;

    /// <summary>The name in the witness files, which permit no colon.</summary>
    public static string WitnessOf(string service) => service.Replace(':', '-');

    /// <summary>Its cluster.conf.</summary>
    /// <param name="lab">The lab's directory, where its fence devices look.</param>
    /// <param name="witness">Where agents leave their tracks.</param>
    /// <param name="faults">Where agents look what they shall do wrong.</param>
    public string Configuration(string lab, string witness, string faults)
    {
        string nodes = string.Join('\n', Nodes.Select((node, index) =>
            $"""    <clusternode name="{node}" nodeid="{index + 1}" votes="1">{(HasFenceDevices ? Methods : "")}</clusternode>"""));
        string resources(string name, string agent = "Witness") => $"""
                  <ocf agent="storm:{agent}" name="{name}" directory="{Text(witness)}" faults="{Text(faults)}" beat="0.1">
                    <action name="start" timeout="{AgentSeconds}"/>
                    <action name="stop" timeout="{AgentSeconds}"/>
                    <action name="status" depth="*" timeout="{AgentSeconds}" interval="{StatusSeconds}"/>
                    <action name="monitor" depth="*" timeout="{AgentSeconds}" interval="{StatusSeconds}"/>
                  </ocf>
            """;
        return $"""
            <?xml version="1.0"?>
            <cluster name="storm" config_version="1">
              <clusternodes>
            {nodes}
              </clusternodes>
            {(HasFenceDevices ? Devices(Text(lab)) : "")}
              <rm>
                <failoverdomains>
                  <failoverdomain name="in-order" ordered="1" restricted="0" nofailback="0">{Members(Nodes)}</failoverdomain>
                  <failoverdomain name="stays" ordered="1" restricted="0" nofailback="1">{Members(Nodes)}</failoverdomain>
                  <failoverdomain name="last-two" ordered="0" restricted="1" nofailback="0">{Members(Nodes.Skip(1))}</failoverdomain>
                </failoverdomains>
                <service name="web" domain="in-order" recovery="relocate">{resources("web")}</service>
                <service name="mail" domain="stays" recovery="restart">{resources("mail")}</service>
                <service name="files" domain="last-two" recovery="relocate">{resources("files")}</service>
                <service name="batch" recovery="disable">{resources("batch")}</service>
                <service name="ledger" recovery="relocate" on_stop_failure="fence">{resources("ledger")}</service>
                <clone name="db" promotable="1">{resources("db", "Replica")}</clone>
                <service name="{Follower}" depend="{Primary}">{resources(Follower)}</service>
              </rm>
            </cluster>

            """;
    }

    private const string Methods =
        """<fence><method name="management"><device name="board"/></method><method name="power"><device name="supply"/></method></fence>""";

    /// <summary>The file in the lab's directory that keeps the board from answering.</summary>
    public const string BoardBreaker = "board-is-broken";

    private static string Devices(string lab) => $"""
          <fence_daemon post_fail_delay="0" post_join_delay="3"/>
          <fencedevices>
            <fencedevice name="board" agent="fence_lab" lab="{lab}" broken="{lab}/{BoardBreaker}"/>
            <fencedevice name="supply" agent="fence_lab" lab="{lab}"/>
          </fencedevices>
        """;

    private static string Members(IEnumerable<string> nodes) =>
        string.Concat(nodes.Select((node, index) => $"""<failoverdomainnode name="{node}" priority="{index + 1}"/>"""));

    private static string Text(string value) => SecurityElement.Escape(value);

    private string[] Numbered(string name) => [.. Enumerable.Range(1, IsReplicated ? 3 : 2).Select(number => $"{name}{number}")];
}
