using System.Reflection;
using Quorate.Hosting.Access;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Joining;

namespace Quorate.Tests.Unit.Setup;

/// <summary>The servers are a and b, n is a plain node, and w is the witness.</summary>
public sealed class When_machines_have_identities
{
    private static readonly ClusterRecord Upgraded = new ClusterRecord
    {
        Name = "test", Authority = "authority", Servers = ["a", "b"], ServersWanted = 2, IsPair = true, RmtabPassword = SecretOf("rmtab"),
        Secrets = new(SecretOf("key"), SecretOf("seed"), null, null),
        Members = [.. "a b n".Split(' ').Select(name => new Member(name, SecretOf(name), "a", ChangedServers: false))],
    }.Admit("w", SecretOf("w"), "a", isWitness: true);

    private static readonly ClusterRecord Offered = Advance(Upgraded);
    private static readonly ClusterRecord Enforced = Advance(IdentitySteps.Confirm(Offered, "n"));

    [Fact]
    public void Operator_tokens_end_only_when_every_machine_has_confirmed()
    {
        ClusterRecord[] steps = [Upgraded, IdentitySteps.Confirm(Upgraded, "n"), Offered, Advance(Offered), Enforced];

        Assert.Equal(
            ["operator", "operator", "operator", "operator", "machine"], steps.Select(step => RoleOn("a", step, "n")));
        Assert.Equal(("operator", "machine"), (RoleOn("a", Enforced, "b"), RoleOn("a", Enforced, "w")));
        Assert.Equal(IdentityStep.Enforced, Advance(Offered.Without("n")).Identities);
        Assert.Same(Upgraded, IdentitySteps.Advance(Upgraded, Upgraded.Revision - 1));
    }

    [Fact]
    public void The_witness_has_no_secret_of_another_machine()
    {
        ClusterRecord rotating = SecretRotation.Advance(Enforced, RotationStep.None, "random", ("next", SecretOf("next key")));
        ClusterRecord copy = rotating.CopyFor("w");

        string held = MachineJson.Write(copy) + string.Concat(FilesOf("w", copy).Select(file => file.Text));

        string[] secrets =
        [
            .. "key,seed,rmtab,next key".Split(',').Select(SecretOf), DatabaseAccess.Password(rotating, DatabaseAccess.Writer),
            ScrapeJob.TokenOf(rotating),
            .. rotating.Members.Where(member => member.Name != "w").SelectMany(member => member.Identities())
                .SelectMany(member => new[] { member.Secret, member.NodeToken(), member.OperatorToken(), member.BrokerPassword() }),
        ];
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, held, StringComparison.Ordinal));
        Assert.Equal(ApiRole.Metrics, TokensOn("w", Enforced).Find(ScrapeJob.TokenOf(Enforced))?.Role);
        Assert.True(BrokerAccounts.IsObsolete(Enforced, "executor.w"));
        Assert.Null(TokensOn("a", Enforced).Find(Enforced.Get("w").NodeToken()));
    }

    [Fact]
    public void The_witness_accepts_what_a_machine_of_a_neighboring_step_shows_it()
    {
        (ClusterRecord Sender, ClusterRecord Witness)[] pairs =
            [(Upgraded, Upgraded), (Upgraded, Offered), (Offered, Upgraded), (Offered, Enforced), (Enforced, Offered), (Enforced, Enforced)];

        foreach ((ClusterRecord sender, ClusterRecord witness) in pairs)
        {
            SetupRequest store = new(SetupRequest.Store, "a", sender.Toward(sender.Get("a"), "w").Secret);
            Assert.Equal("n", TokensOn("w", witness).Find(TokenForWitness(sender))?.Name);
            SetupServer.Authorize(witness.CopyFor("w"), "w", store, default);
        }
    }

    [Fact]
    public void What_the_witness_is_shown_opens_nothing_on_a_server()
    {
        SetupRequest store = new(SetupRequest.Store, "a", Enforced.Toward(Enforced.Get("a"), "w").Secret);

        Assert.Null(TokensOn("b", Enforced).Find(TokenForWitness(Enforced)));
        Assert.Throws<SetupException>(() => SetupServer.Authorize(Enforced, "b", store, default));
    }

    /// <summary>A new request is a server's alone until it is listed.</summary>
    [Theory]
    [InlineData("n", "confirm-identity confirm-rotation edit-entry fetch leave")]
    [InlineData("w", "apply-layout check-address confirm-identity confirm-rotation fetch issue leave restart restart-replicas")]
    public void A_machine_may_ask_a_server_only_about_itself(string sender, string expected) => Assert.Equal(
        expected.Split(' '),
        typeof(SetupRequest).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => $"{field.GetValue(null)}").Order()
            .Where(action => Record.Exception(() => SetupServer.Authorize(Enforced, "a", new(action, sender, SecretOf(sender)), default))
                is null));

    [Fact]
    public void A_machine_of_the_previous_release_cannot_join_once_identities_are_offered()
    {
        JoinToken token = JoinToken.Issue(Offered.RequireSecrets(), "a", new string('f', 43), DateTimeOffset.UnixEpoch.AddHours(1));
        SetupRequest join = new(SetupRequest.Join, "c", SecretOf("c")) { Token = $"{token}", KnowsFoundings = true };

        SetupServer.Authorize(Upgraded, "a", join, DateTimeOffset.UnixEpoch);
        SetupServer.Authorize(Offered, "a", join with { KnowsIdentities = true }, DateTimeOffset.UnixEpoch);
        SetupException refusal = Assert.Throws<SetupException>(() => SetupServer.Authorize(Offered, "a", join, DateTimeOffset.UnixEpoch));

        Assert.Contains("install release 0.6.0", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_witness_cannot_stop_a_running_server()
    {
        Belonging running = new(Enforced, new("a") { Revision = 1 }, [new("w") { Revision = 2 }]);

        Assert.Null(running.Decide());
        Assert.Equal(Exclusion.Removed, (running with { AtBoot = running.Own }).Decide()?.Kind);
    }

    [Fact]
    public void A_rotation_ends_what_the_witness_knew()
    {
        ClusterRecord cluster = Enforced;
        for (int step = 0; step < Enum.GetValues<RotationStep>().Length; step++)
        {
            Assert.True(cluster.WitnessKnewSecrets);
            cluster = SecretRotation.Advance(cluster, cluster.Rotation, "random", ("-----BEGIN CERTIFICATE-----", "key"));
            cluster = cluster.Members.Aggregate(cluster, (next, member) => SecretRotation.Confirm(next, member.Name, next.Rotation));
        }

        Assert.False(cluster.WitnessKnewSecrets);
    }

    private static string SecretOf(string name) => Secrets.Derive("test", name);

    private static ClusterRecord Advance(ClusterRecord cluster) => IdentitySteps.Advance(cluster, cluster.Revision);

    private static IEnumerable<GeneratedFile> FilesOf(string node, ClusterRecord copy) =>
        MachineFiles.Of(copy, new(node, SecretOf(node)), _ => "");

    private static string TextOf(string node, ClusterRecord cluster, string path) =>
        FilesOf(node, cluster.CopyFor(node)).Single(file => file.Path == path).Text.Trim();

    private static TokenTable TokensOn(string node, ClusterRecord cluster) =>
        TokenTable.Parse(TextOf(node, cluster, MachineFiles.TokensFile), "tokens");

    private static string TokenForWitness(ClusterRecord cluster) => TextOf("n", cluster, $"{MachineFiles.SecretsDirectory}/witness-token");

    private static string? RoleOn(string server, ClusterRecord cluster, string holder) =>
        TokensOn(server, cluster).Find(TextOf(holder, cluster, MachinePaths.TokenFile))?.Role;
}
