using System.Net;
using System.Text;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Upgrade;

/// <summary>A promotable clone that runs in a lab during its upgrade. The last node to be upgraded is n3.</summary>
internal sealed class PromotableClone(Lab lab)
{
    /// <summary>The instances, the primary and the two followers.</summary>
    public const int ServiceCount = 6;

    /// <summary>Keeps its role in a file. The scores are -1, 1 and 3, so n3 would be promoted, and n1 never.</summary>
    private const string Agent = """
        #!/bin/sh
        node=$OCF_RESKEY_CRM_meta_on_node
        state=$OCF_RESKEY_directory/replica-$node
        case $1 in
          start) echo 0 >"$state"; crm_master -l reboot -v $((${node#n} * 2 - 3)) ;;
          stop) rm -f "$state" ;;
          monitor) exit "$(cat "$state" 2>/dev/null || echo 7)" ;;
          promote) echo 8 >"$state" ;;
          demote) echo 0 >"$state" ;;
          notify) echo "$node $OCF_RESKEY_CRM_meta_notify_type-$OCF_RESKEY_CRM_meta_notify_operation" >>"${state%/*}/notices" ;;
          *) exit 3 ;;
        esac
        """;

    public static async Task InstallAgentAsync(string directory)
    {
        await File.WriteAllTextAsync($"{directory}/agent", Agent);
        string[] arguments = ["-D", $"{directory}/agent", $"{directory}/test/Replica"];
        (await ProcessRun.RunAsync("install", arguments, new Dictionary<string, string?>(), LabStory.StepTimeout)).MustSucceed();
    }

    /// <summary>Adds the clone and its followers, before anything is upgraded.</summary>
    public async Task StartAsync()
    {
        await ApplyAsync();
        await lab.WaitForServiceAsync("address", "n3", Timeout);
        await lab.WaitForServiceAsync("local", "n3", Timeout);
    }

    /// <summary>Moves the primary until it is on n3. Each instance gets each notification once, whichever release sends it.</summary>
    /// <remarks>After a power loss of n3, the primary is on n2 unless n3 returned before the election.</remarks>
    public async Task SwitchOverAsync()
    {
        string[] notices = ["pre-demote", "post-demote", "pre-promote", "post-promote"];
        string file = lab.FileCalled("notices");
        await lab.WaitAsync(
            "the clone runs",
            async () => (await lab.ClusterAsync())?.Services.Count(each => each is { CloneName: "db", State: ServiceState.Started }) == 4,
            Timeout);
        await lab.WaitAsync(
            "the notifications of the last start or promotion have arrived",
            async () => (await File.ReadAllLinesAsync(file)).GroupBy(line => line[..2])
                .All(seen => seen.Last().Contains(" post-", StringComparison.Ordinal)),
            Timeout);
        string[] nodes = Find((await lab.ClusterAsync())!, "primary:db").Owner?.Value == "n3" ? ["n2", "n3"] : ["n3"];
        foreach (string node in nodes)
        {
            await File.WriteAllTextAsync(file, "");
            (await lab.QuorateAsync("relocate", "clone:db", "--node", node)).MustSucceed();
            await lab.WaitForServiceAsync("address", node, Timeout);
            await lab.WaitAsync("all are notified", async () => (await File.ReadAllLinesAsync(file)).Length >= 3 * notices.Length, Timeout);
            Assert.All(
                (await File.ReadAllLinesAsync(file)).GroupBy(line => line[..2], line => line[3..]), seen => Assert.Equal(notices, seen));
        }
    }

    private static TimeSpan Timeout => LabStory.StepTimeout;

    private static ServiceView Find(ClusterView cluster, string name) => cluster.Services.Single(service => service.Name.Value == name);

    private string Witness(string name) => $"<ocf agent='quorate:Witness' name='{name}' directory='{lab.FileCalled("witness")}'/>";

    private async Task ApplyAsync()
    {
        string text = (await File.ReadAllTextAsync(lab.FileCalled("cluster.conf")))
            .Replace("config_version=\"1\"", "config_version=\"2\"", StringComparison.Ordinal)
            .Replace("</failoverdomains>", $"""
                  <failoverdomain name="last" restricted="1"><failoverdomainnode name="n3"/></failoverdomain>
                </failoverdomains>
                <clone name="db" promotable="1"><ocf name="r" agent="test:Replica" directory="{lab.FileCalled("")}"/></clone>
                <service name="address" depend="primary:db">{Witness("address")}</service>
                <service name="local" depend="clone:db" domain="last">{Witness("local")}</service>
                """, StringComparison.Ordinal);
        using HttpClient client = new();
        using StringContent body = new(text, Encoding.UTF8, "application/xml");
        using HttpResponseMessage response =
            await client.PostAsync(new Uri($"{lab.AddressOf("scheduler1")}/api/config?isForced=true"), body);
        Assert.True(response.StatusCode == HttpStatusCode.OK, await response.Content.ReadAsStringAsync());
    }
}
