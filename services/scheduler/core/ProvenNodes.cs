using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core;

/// <summary>The nodes on which a service has passed a check with the resources that <paramref name="Digest"/> stands for.</summary>
internal sealed record ProvenNodes(string Digest, ImmutableArray<NodeName> Nodes)
{
    private const int DigestBytes = 8;

    /// <summary>The node that has started those resources, and counts once they have passed a check.</summary>
    public NodeName? Candidate { get; init; }

    public ProvenNodes PassedOn(NodeName? node) =>
        Candidate is { } started && started == node ? new(Digest, [.. Nodes.Union([started]).Order()]) : this;

    /// <summary>A failure before the first check withdraws what an earlier run has shown.</summary>
    public ProvenNodes AfterFailure() => this with { Nodes = Nodes.RemoveAll(node => node == Candidate) };

    /// <summary>Call it when the owner has started or changed the service.</summary>
    public static void Note(Draft draft, OperationEnded report)
    {
        if (draft is { Situation.Definition: { } definition, Next.Owner: { } owner }
            && draft.Next.RunsBy == draft.Situation.Configuration.Digest)
        {
            string digest = DigestOf(definition);
            ProvenNodes nodes = new(digest, Of(draft.Next, digest)) { Candidate = owner };
            draft.Next = draft.Next with { RanOn = report.CheckResult is null or CheckResult.Passed ? nodes.PassedOn(owner) : nodes };
        }
    }

    /// <summary>The nodes to which a running service could fail over, but on which it has never run as it is now.</summary>
    public static NodeName[] Untried(ClusterConfiguration configuration, ServiceRecord record) =>
        record.State != ServiceState.Started || configuration.FindService(record.Name) is not { InClone: null or { IsRole: true } } service
            ? []
            : [.. configuration.Nodes.Select(node => node.Name).Except(Of(record, DigestOf(service))).Where(node =>
                node != record.Owner && record.Bans?.Exists(ban => ban.Node == node) != true
                && PermittedNodes.Contains(configuration, service, node))];

    private static ImmutableArray<NodeName> Of(ServiceRecord record, string digest) =>
        record.RanOn?.Digest == digest ? record.RanOn.Nodes : [];

    /// <summary>The attributes of the element <c>service</c> are policies, which do not affect a start.</summary>
    private static string DigestOf(ServiceDefinition service) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', ResourceOrder.Start(service.Tree)
            .Where(resource => resource.Type.Name != "service")
            .Select(resource => $"{resource.Label} {string.Join(' ', resource.Attributes)}")))),
        0, DigestBytes);
}
