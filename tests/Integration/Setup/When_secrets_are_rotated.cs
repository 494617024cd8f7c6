using System.Security.Cryptography.X509Certificates;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Integration.Setup;

public sealed class When_secrets_are_rotated
{
    private static readonly DateTimeOffset Now = new(2026, 6, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Machines_in_neighboring_steps_accept_each_other_and_nothing_old_remains_valid()
    {
        ClusterRecord first = Pair(), current = first;
        do
        {
            ClusterRecord next = Advance(current);
            Assert.Equal(((true, true), (true, true)), (Accepts(current, next), Accepts(next, current)));
            Assert.Equal((true, false), Accepts(RestoredRecord.Of(next, "b", "restored", Now), next));
            current = SecretRotation.Pending(next).Aggregate(next, (record, node) => SecretRotation.Confirm(record, node, next.Rotation));
        }
        while (current.Rotation != RotationStep.None);

        Assert.Equal((false, false), Accepts(current, first));
        Assert.Empty(Passwords(first).Intersect(Passwords(current)));
    }

    [Fact]
    public void A_step_waits_for_every_machine_and_nobody_joins_meanwhile()
    {
        ClusterRecord begun = SecretRotation.Confirm(Advance(Pair()), "a", RotationStep.Trust);

        Assert.Same(begun, Advance(begun));
        Assert.Same(begun, SecretRotation.Confirm(begun, "b", RotationStep.Revoke));
        Assert.Throws<SetupException>(() => begun.Admit("c", "third", "a"));
    }

    private static ClusterRecord Pair()
    {
        (string authority, string key) = Certificates.CreateAuthority(Now);
        return new ClusterRecord
        {
            Name = "x", Authority = authority, RmtabPassword = "rmtab", Servers = ["a", "b"], ServersWanted = 3,
            Secrets = new(key, "seed", null, null),
        }.Admit("a", "first", null).Admit("b", "second", "a");
    }

    private static ClusterRecord Advance(ClusterRecord cluster) =>
        SecretRotation.Advance(cluster, cluster.Rotation, AccessToken.NewSecret(), Certificates.CreateAuthority(Now));

    private static (bool Certificate, bool Secret) Accepts(ClusterRecord server, ClusterRecord client)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(Certificates.Issue(client, "b", Now));
        using X509Chain chain = new() { ChainPolicy = Certificates.TrustOnly(server.Authority) };
        chain.ChainPolicy.VerificationTime = Now.UtcDateTime;
        SetupRequest request = new(SetupRequest.Store, "b", client.Get("b").Secret);
        return (chain.Build(certificate), Record.Exception(() => SetupServer.Authorize(server, "a", request, Now)) is null);
    }

    private static IEnumerable<string> Passwords(ClusterRecord cluster) =>
        Enum.GetValues<BusParty>().Select(party => BrokerAccounts.Password(cluster, party, "b"))
            .Concat(DatabaseAccess.Users.Select(user => DatabaseAccess.Password(cluster, user)));
}
