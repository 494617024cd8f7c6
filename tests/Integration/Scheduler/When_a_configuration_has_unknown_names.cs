using System.Net;
using System.Text;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_a_configuration_has_unknown_names() : A_scheduler(null)
{
    private const string Web = "<service name='web' domain='order'><script name='x' file='/x'/></service>";

    [Theory]
    [InlineData("<service name='web'><custom name='c'/></service>", "web", "<custom>")]
    [InlineData("<pvevm autostart='1' vmid='101'/>", "pvevm:101", "<pvevm>")]
    public async Task Status_flags_the_service_and_enable_is_refused_until_it_is_corrected(string element, string name, string missing)
    {
        await StartAsync(element);
        await Cluster.FormAsync();
        await Eventually.HoldsAsync("the flag is set", async () => (await Cluster.GetAsync(name)).Flags.Contains("incomplete"));

        Reply reply = await Cluster.PostAsync(name, "enable", wait: 10);
        ServiceView view = await Cluster.GetAsync(name);

        Assert.Equal((int)ResultCode.Invalid, reply.Code);
        Assert.Null(view.Owner);
        Assert.All([reply.Reasons[0], view.Reason], reason => Assert.Contains(missing, reason, StringComparison.Ordinal));

        await Cluster.First.ApplyAsync(Configurations.Text(2, Web));

        Assert.Empty((await Cluster.UntilAsync("web", ServiceState.Started)).Flags);
    }

    [Theory]
    [InlineData("script", "scrpt")]
    [InlineData("service", "sevrice")]
    public async Task A_typing_error_that_would_stop_a_running_resource_is_refused(string right, string wrong)
    {
        await StartAsync(Web);
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started);

        Reply reply = await Cluster.First.ApplyAsync(Configurations.Text(2, Web.Replace(right, wrong, StringComparison.Ordinal)));

        Assert.Equal(HttpStatusCode.Conflict, reply.Status);
        Assert.Contains($"script:x because of <{wrong}>", reply.Reasons[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_posted_windows_1252_file_is_read_and_every_warning_is_returned()
    {
        await StartAsync(Web);
        string text = Configurations.Text(2, [.. Enumerable.Range(0, 60).Select(number => $"<service name='€{number}' AutoStart='0'/>")]);
        text = $"\n\n<?xml version='1.0' encoding='windows-1252'?>{text[text.IndexOf("<cluster", StringComparison.Ordinal)..]}";
        using ByteArrayContent body = new(CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetBytes(text));

        Reply reply = await Reply.ReadAsync(await Cluster.First.Http.PostAsync("/api/config?isForced=true", body));

        Assert.Equal(HttpStatusCode.OK, reply.Status);
        Assert.Equal(60, reply.Reasons.Count(reason => reason.Contains("Q1062: <service> \"€", StringComparison.Ordinal)));
    }
}
