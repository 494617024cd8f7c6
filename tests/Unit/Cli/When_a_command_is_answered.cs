using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Cli;

/// <summary>Source: issue "The backbone", deliverable 6 (exit status); rgmanager.md 5.1 and 5.4 (texts and numbers).</summary>
public sealed class When_a_command_is_answered
{
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(60);

    [Fact]
    public void Success_names_the_owner()
    {
        var outcome = Outcome.Of("enable service:web", new CommandReply { Result = ResultCode.Success, Owner = new NodeName("n2") }, Wait);

        Assert.Equal(0, outcome.ExitCode);
        Assert.Equal(["enable service:web: Success; runs on n2"], outcome.Lines);
    }

    [Fact]
    public void A_refusal_lists_every_reason()
    {
        CommandReply reply = new() { Result = ResultCode.Domain, Code = -15, Reasons = ["n1: not in the domain", "n2: lost"] };

        var outcome = Outcome.Of("relocate service:web", reply, Wait);

        Assert.Equal(1, outcome.ExitCode);
        Assert.Equal(["relocate service:web: Service not runnable (-15)", "  n1: not in the domain", "  n2: lost"], outcome.Lines);
    }

    [Theory]
    [InlineData(ResultCode.AlreadyRunning, 0)]
    [InlineData(ResultCode.Warning, 1)]
    [InlineData(ResultCode.Fail, 1)]
    [InlineData(ResultCode.NoService, 1)]
    [InlineData(ResultCode.Relocated, 1)]
    public void The_exit_status_says_whether_what_was_wanted_is_so(ResultCode result, int expected)
    {
        var outcome = Outcome.Of("enable service:web", new CommandReply { Result = result }, Wait);

        Assert.Equal(expected, outcome.ExitCode);
    }

    [Theory]
    [InlineData(ServiceHealth.Unknown, Freshness.Fresh, 1)]
    [InlineData(ServiceHealth.Unknown, Freshness.Stale, 0)]
    [InlineData(ServiceHealth.Off, Freshness.Fresh, 0)]
    public void A_stop_fails_while_a_copy_is_reported(ServiceHealth health, Freshness freshness, int expected)
    {
        ServiceView service = new()
        {
            Name = new("service:web"), State = ServiceState.Disabled, Epoch = 1, Flags = [], Restarts = 0, Since = default, Reason = "",
            Health = health, HealthReason = "a copy runs on n2", Freshness = freshness,
        };

        var outcome = Outcome.Of("disable service:web", Outcome.WithCopies(new() { Result = ResultCode.Success }, service), Wait);

        Assert.Equal(expected, outcome.ExitCode);
    }

    [Fact]
    public void An_outcome_that_is_still_open_after_the_wait_is_no_answer()
    {
        var outcome = Outcome.Of("enable service:web", new CommandReply { Operation = "17" }, Wait);

        Assert.Equal(3, outcome.ExitCode);
        Assert.Contains("operation 17", Assert.Single(outcome.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Acceptance_is_enough_for_one_who_does_not_wait()
    {
        var outcome = Outcome.Of("enable service:web", new CommandReply { Operation = "17" }, wait: null);

        Assert.Equal(0, outcome.ExitCode);
    }

    [Theory]
    [InlineData("relocate", ResultCode.Success, "n2", 0)]
    [InlineData("relocate", ResultCode.Success, "n3", 1)]
    [InlineData("enable", ResultCode.Success, "n3", 1)]
    [InlineData("enable", ResultCode.AlreadyRunning, "n3", 1)]
    [InlineData("ban", ResultCode.Success, "n3", 0)]
    public void A_service_must_run_on_the_node_that_was_named(string verb, ResultCode result, string target, int exitCode)
    {
        CommandReply reply = new() { Result = result, Owner = new NodeName("n2"), Reasons = ["n3 could not start it"] };

        var outcome = Outcome.Of($"{verb} service:web", reply, Wait, target);

        Assert.Equal(exitCode, outcome.ExitCode);
        Assert.Equal(exitCode == 1, outcome.Lines[0].EndsWith(": it runs on n2, not on n3", StringComparison.Ordinal));
        Assert.Equal("  n3 could not start it", outcome.Lines[1]);
    }

    [Theory]
    [InlineData("stop service:web", ResultCode.Success, false)]
    [InlineData("freeze service:web", ResultCode.Success, true)]
    [InlineData("freeze service:web", ResultCode.Again, false)]
    public void A_surprising_effect_gets_a_note(string what, ResultCode result, bool hasNote)
    {
        var outcome = Outcome.Of(what, new CommandReply { Result = result, Owner = new NodeName("n2") }, Wait);

        Assert.Equal(hasNote, outcome.Lines[^1].StartsWith("  note: ", StringComparison.Ordinal));
    }
}
