using System.Text.RegularExpressions;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.Containers;

/// <summary>Source: docs/requirements.md, "Who listens where": the tables there are compared with what the running cluster shows.</summary>
[Collection(ContainersCollection.Name)]
public sealed partial class When_rights_are_looked_at(ContainerCluster cluster)
{
    private static readonly string Page = File.ReadAllText(Path.Combine(ContainerCluster.Root, "docs/requirements.md"));

    [Fact]
    public void Every_container_listens_on_the_ports_that_are_documented_and_no_others()
    {
        var documented = ListenerRow().Matches(Page)
            .SelectMany(row => Words(row.Groups["containers"].Value).SelectMany(container => row.Groups["ports"].Value.Split(' ').Select(port => $"{container} {port}")));

        Assert.Equal(documented.Order(StringComparer.Ordinal), cluster.Listeners.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_broker_has_the_documented_users_without_administrator()
    {
        string row = Page.Split('\n').Single(line => line.StartsWith("| broker |", StringComparison.Ordinal)).Split('|')[2];
        string[] nodes = ["executor.node1", "executor.node2", "executor.node3"];

        ProcessRun users = await cluster.ExecuteAsync("rabbitmq", "rabbitmqctl", "--quiet", "--no-table-headers", "list_users");

        Assert.Equal(
            Words(row).Where(name => name != "executor.NODE").Concat(nodes).Select(name => $"{name}\t[]").Order(StringComparer.Ordinal),
            Lines(users).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_database_belongs_to_one_user_who_is_no_superuser_and_readers_see_views_alone()
    {
        Assert.Equal(["observer f t", "postgres t t", "quorate_reader f f", "quorate_writer f t"], await AskAsync(
            "SELECT concat_ws(' ', rolname, rolsuper::text::char, rolcanlogin::text::char) FROM pg_roles WHERE rolname !~ '^pg_' ORDER BY 1"));
        Assert.Equal(["quorate_writer"], await AskAsync(
            "SELECT DISTINCT relowner::regrole FROM pg_class WHERE relnamespace IN ('public'::regnamespace, 'quorate'::regnamespace)"));
        Assert.Equal(["quorate v SELECT"], await AskAsync(
            "SELECT DISTINCT concat_ws(' ', relnamespace::regnamespace, relkind, privilege_type) FROM pg_class, aclexplode(relacl) WHERE grantee = 'quorate_reader'::regrole"));
    }

    /// <summary>By address: that a name is not known there would keep nobody out. Each of them reaches something, or being away would prove nothing.</summary>
    [Theory]
    [InlineData("executor1", "rabbitmq", 5672, "reached")]
    [InlineData("postgres", "postgres", 5432, "reached\nreached")] // on both of its networks
    [InlineData("executor1", "scheduler1", 8080, "")]
    [InlineData("executor1", "postgres", 5432, "")]
    [InlineData("postgres", "rabbitmq", 5672, "")]
    public async Task Only_who_has_business_with_a_server_reaches_it(string from, string to, int port, string answer)
    {
        port = port == 5672 && cluster.IsEncrypted ? 5671 : port;
        ProcessRun addresses = await ContainerCluster.DockerAsync("inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}", await cluster.ContainerOfAsync(to));

        ProcessRun run = await cluster.ExecuteAsync(
            from, "bash", "-c", $"for address in {addresses.Output.Trim()}; do timeout 1 bash -c \": </dev/tcp/$address/{port} && echo reached\" 2>/dev/null & done; wait");

        Assert.Equal(answer, run.Output.Trim());
    }

    /// <summary>By its environment the guard finds what a service has left, and the kernel shows another user's to few.</summary>
    [Fact]
    [Trait("Rule", "S9")]
    public async Task A_node_sees_whose_any_users_processes_are()
    {
        ProcessRun run = await cluster.ExecuteAsync(
            "executor1", "bash", "-c", "setpriv --reuid=65534 --regid=65534 --clear-groups env QUORATE_SEEN=yes sleep 30 & for look in {1..100}; do grep -qz QUORATE_SEEN /proc/$!/environ && break; sleep 0.1; done; kill $!; echo $look");

        Assert.NotEqual("100", run.Output.Trim());
    }

    private async Task<string[]> AskAsync(string statement) => Lines(
        await ContainerCluster.DockerAsync(
            "exec", "--user", "postgres", await cluster.ContainerOfAsync("postgres"), "psql", "--no-psqlrc", "--tuples-only", "--no-align", "--dbname", "quorate", "--command", statement));

    private static string[] Lines(ProcessRun run) => run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static IEnumerable<string> Words(string cell) => Quoted().Matches(cell).Select(match => match.Groups["word"].Value);

    [GeneratedRegex(@"^\| [^|]+ \| (?<containers>(?:`\w+`(?:, )?)+) \| (?<ports>[\d.: ]+?) \|", RegexOptions.Multiline)]
    private static partial Regex ListenerRow();

    [GeneratedRegex("`(?<word>[^`]+)`")]
    private static partial Regex Quoted();
}
