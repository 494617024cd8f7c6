using System.Text.Json.Serialization;

namespace Quorate.Machine.Core.Layout;

/// <summary>This machine's identity and progress. It is saved before the first change, so that a repeated command resumes.</summary>
/// <param name="Node">Its node name.</param>
/// <param name="Secret">See <see cref="Member.Secret"/>.</param>
internal sealed record MachineState(string Node, string Secret)
{
    /// <summary>The join added it to cluster.conf without a vote, and has yet to give it one.</summary>
    public bool AwaitsVote { get; init; }

    /// <summary>Identifies the options of init.</summary>
    public string? OptionsDigest { get; init; }

    /// <summary>cluster.conf existed before setup, so removing the node leaves it in place.</summary>
    public bool HadClusterConf { get; init; }

    /// <summary>The number of the <see cref="Repair.BrokerFormation"/> that this server's broker belongs to.</summary>
    public long BrokerFormation { get; init; }

    /// <summary>The <see cref="MachineLayout.Key"/> that this server's engines run in; null unless it is a pair.</summary>
    public string? Layout { get; init; }

    /// <summary>The node ran before the machine became a server, so it must restart.</summary>
    public bool WasNode { get; init; }

    /// <summary>The term of the last <see cref="ForcedStart"/> that this machine made or followed.</summary>
    public int Term { get; init; }

    public FounderPhase Phase { get; init; }

    public bool IsComplete { get; init; }

    /// <summary>The only address, besides loopback, on which this machine listens; null for all.</summary>
    public string? Address { get; init; }

    /// <summary>The <see cref="Address"/> comes from <see cref="AddressEvidence"/>, and not from an operator.</summary>
    public bool IsAddressFound { get; init; }

    /// <summary>An operator has chosen all addresses.</summary>
    public bool KeepsAllAddresses { get; init; }

    [JsonIgnore]
    public bool FollowsPeers => !KeepsAllAddresses && (Address is null || IsAddressFound);

    /// <summary>ADDRESS:PORT, as in a URL.</summary>
    public string Listener(int port) => $"{(Address?.Contains(':') == true ? $"[{Address}]" : Address ?? "0.0.0.0")}:{port}";

    /// <summary>For <c>Quorate__Urls</c>.</summary>
    public string HttpsUrls(int port) => Address is null ? $"https://*:{port}" : $"https://{Listener(port)};https://127.0.0.1:{port}";
}
