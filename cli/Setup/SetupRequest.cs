namespace Quorate.Cli.Setup;

/// <summary>A request to a server's setup port.</summary>
/// <param name="Action">One of the constants.</param>
/// <param name="Node">The sender.</param>
/// <param name="Secret">The sender's <see cref="Member.Secret"/>.</param>
internal sealed record SetupRequest(string Action, string Node, string Secret)
{
    // With a join token.
    public const string Check = "check";
    public const string Join = "join";

    // From a member.
    public const string Fetch = "fetch";
    public const string Leave = "leave";

    // From a server.
    public const string Store = "store";
    public const string Renew = "renew";
    public const string Restart = "restart";
    public const string CheckDatabase = "check-database";
    public const string UpgradeDatabase = "upgrade-database";

    public string? Token { get; init; }

    public ClusterRecord? Cluster { get; init; }
}
