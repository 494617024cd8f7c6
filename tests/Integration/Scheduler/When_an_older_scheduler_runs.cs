using System.Net;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>The real 0.2.0 runs in <c>When_a_running_cluster_is_upgraded</c>.</summary>
public sealed class When_an_older_scheduler_runs() : A_scheduler(null)
{
    private const string Web = """<service name="web" where="site eq east"/>""";

    [Fact]
    public async Task What_it_would_misread_is_refused_until_its_confirmation_expires()
    {
        await StartAsync(Web);
        await Cluster.ExecuteAsync("INSERT INTO scheduler_confirmation (scheduler, confirmed_at, expires_at) VALUES ('old', 10, 20)");
        (string Added, string Effect)[] cases =
        [
            (ClonedDatabase.Clone, "stop the instances of clone:db"),
            ("""<service name="mail" where="site eq west"/>""", "ignore the where rule of service:mail"),
            ("""<service name="log"/><dependencies><dependency name="log"><target name="web" colocate="follow"/></dependency>"""
                + "</dependencies>", "not keep service:log with service:web"),
        ];

        foreach ((string added, string effect) in cases)
        {
            Reply refused = await Cluster.First.ApplyAsync(Configurations.Text(2, Web, added));

            Assert.Equal(HttpStatusCode.Conflict, refused.Status);
            Assert.Contains($"is running (old), and would {effect};", Assert.Single(refused.Reasons), StringComparison.Ordinal);
        }

        Assert.Equal(0, (await Cluster.First.ApplyAsync(Configurations.Text(2, Web, """<service name="plain"/>"""))).Code);
        await Cluster.ExecuteAsync("INSERT INTO scheduler_confirmation VALUES ('new', 21, 31, 21)");
        Assert.Equal(0, (await Cluster.First.ApplyAsync(Configurations.Text(3, Web, ClonedDatabase.Clone))).Code);
    }
}
