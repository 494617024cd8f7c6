using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MimeKit;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Service.Alerts;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Maintenance;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Alerts;

public sealed class When_alert_targets_are_managed
{
    private static readonly AlertView Sample = new()
    {
        Id = "1", At = DateTimeOffset.UnixEpoch, Cluster = "c", Kind = "node", Event = "finding", Severity = "critical", Text = "text",
        Code = "node-lost", Incident = "i1",
    };

    [Fact]
    public async Task A_new_target_gets_one_mail_for_an_outage_and_one_for_its_end()
    {
        await using MailReceiver mail = new();
        await using PatchDay day = await PatchDay.StartAsync();
        Assert.Equal(0, (await QuorateAsync(day, "alert", "add", "ops", "--mail", "ops@example.com", "--smtp", mail.Url)).Code);
        CommandEnd test = await QuorateAsync(day, "alert", "test", "ops");
        Assert.Equal((0, "ops has accepted the alert: SMTP status 250 queued"), (test.Code, test.Output.Trim()));

        ExecutorDouble[] nodes = [day.Executor("n1"), day.Executor("n2"), day.Executor("n3")];
        Array.ForEach(nodes, node => node.Answer = order =>
            order.Action == NodeAction.Start ? ExecutorDouble.Fail(order) : PatchDay.Pass(order));
        ServiceView web = await day.Cluster.GetAsync("web");
        await nodes[0].ReportStatusAsync(web.Name, web.Epoch);
        await day.UntilAsync("the alert", () => Task.FromResult(Subjects().Length == 1));
        Array.ForEach(nodes, node => node.Answer = PatchDay.Pass);
        await day.UntilAsync("its end", () => Task.FromResult(Subjects().Length == 2));

        Assert.Matches(@"^\[test\] critical: service:web .*\n\[test\] Resolved: service:web", string.Join('\n', Subjects()));
        Assert.Equal(0, (await QuorateAsync(day, "alert", "remove", "ops")).Code);
        Assert.Empty(await day.GetAsync<AlertTargetView[]>("alerts"));

        string[] Subjects() =>
            [.. mail.Received.Select(one => $"{one.Subject}").Where(subject => subject.Contains("service:web", StringComparison.Ordinal))];
    }

    [Fact]
    public async Task A_mistake_gets_a_clear_error_and_no_secret_is_shown()
    {
        await using MailReceiver mail = new();
        using Socket refusing = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        refusing.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync(403);
        await using PatchDay day = await PatchDay.StartAsync();
        (object Body, string Expected)[] cases =
        [
            (new { }, "exactly one"), (new { mail = "ops" }, "USER@DOMAIN"), (new { mail = "a@b\r\nBcc: c@d" }, "control character"),
            (new { mail = "a@b", smtp = "host:25" }, "smtp://"), (new { mail = "a@b", smtp = "smtp://u:secret@host" }, "not in the URL"),
            (new { webhook = "ftp://host/secret" }, "http or https"), (new { script = "notify" }, "absolute"),
            (new { script = "/x", severity = "high" }, "severity must"), (new { url = "http://host" }, "not an option"),
            (new { mail = "nobody@example.com", smtp = mail.Url }, "550 no such user"),
            (new { webhook = receiver.Url, secret = "secret" }, "HTTP status 403"), (new { script = "/nonexistent" }, "cannot run"),
            (new { alertmanager = $"http://u:secret@{refusing.LocalEndPoint}" }, "refused"),
        ];

        foreach ((object body, string expected) in cases)
        {
            Reply reply = await day.PostAsync("alerts/ops/add", body);
            reply = reply.Status == HttpStatusCode.OK ? await day.PostAsync("alerts/ops/test") : reply;
            string shown = $"{await day.GetAsync<JsonElement>("alerts")}{await day.GetAsync<JsonElement>("events")}";
            Assert.Contains(expected, $"{reply.Body}", StringComparison.Ordinal);
            Assert.DoesNotMatch("[/:\"]secret[@\"]", $"{reply.Body}{shown}");
        }

        Assert.Equal(1, (await QuorateAsync(day, "alert", "test", "ops")).Code);
    }

    [Fact]
    public async Task Text_stays_text_in_a_mail()
    {
        await using MailReceiver mail = new();
        const string Text = "grün\r\nBcc: evil@example.com\n.\n<b>bold</b>";
        AlertTarget target = new("ops", new() { Mail = "nobody@example.com, b@example.com", Smtp = mail.Url });

        await AlertDelivery.SendAsync(target, Sample with { Cluster = "c\r\nX-Evil: 1", Text = Text }, TimeProvider.System, default);

        MimeMessage message = Assert.Single(mail.Received);
        Assert.Equal((2, 0, null, null), (message.To.Count, message.Bcc.Count, message.Headers["X-Evil"], message.HtmlBody));
        Assert.StartsWith(Text.ReplaceLineEndings(), message.TextBody?.ReplaceLineEndings(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("finding", "critical", null, "critical firing")]
    [InlineData("finding", "critical", "warning", "warning ended,critical firing")]
    [InlineData("resolved", "info", "critical", "critical ended")]
    public void Alertmanager_has_one_firing_alert_for_an_incident(string change, string severity, string? former, string expected)
    {
        AlertView alert = Sample with { Event = change, Severity = severity, FormerSeverity = former };

        IEnumerable<string> entries = JsonSerializer.SerializeToElement(Alertmanager.BodyOf(alert)).EnumerateArray().Select(entry =>
            $"{entry.GetProperty("labels").GetProperty("severity")} "
            + (entry.GetProperty("endsAt").GetDateTimeOffset() > DateTimeOffset.UtcNow ? "firing" : "ended"));

        Assert.Equal(expected, string.Join(',', entries));
        Assert.True(new AlertTarget("pager", new() { Severity = "critical" }).Accepts(alert));
    }

    private static Task<CommandEnd> QuorateAsync(PatchDay day, params string[] words) =>
        CommandProcess.RunAsync(new Dictionary<string, string> { ["QUORATE_API"] = $"{day.Cluster.First.Http.BaseAddress}" }, words);
}
