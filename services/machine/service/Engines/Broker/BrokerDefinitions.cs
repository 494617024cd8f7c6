using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Quorate.Hosting.Access;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Brokers;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>
/// The users, their permissions and the exchanges of a cluster as the broker imports them: by the management plugin, by rabbitmqctl, or at its
/// start. An import adds and replaces, and removes nothing.
/// </summary>
/// <remarks>Source: RabbitMQ, "Definition Export and Import" and "Credentials and Passwords" (the hash: four bytes of salt, then SHA-256 of salt and password).</remarks>
internal static class BrokerDefinitions
{
    private const int SaltBytes = 4;

    private const int ReaderConnectionsMax = 200;
    private const int ReaderChannelsMax = 2_000;

    /// <summary>The document, UTF-8, with hashes and no password.</summary>
    /// <param name="users">Who.</param>
    /// <param name="virtualHost">Where; made if it is not there.</param>
    /// <param name="prefix"><c>Quorate:BusPrefix</c>.</param>
    public static byte[] Of(IReadOnlyList<BrokerUser> users, string virtualHost, string prefix)
    {
        JsonObject document = new()
        {
            ["vhosts"] = new JsonArray(new JsonObject { ["name"] = virtualHost }),

            // No user has tags, so none can use the management plugin.
            ["users"] = new JsonArray([.. users.Select(user => new JsonObject
            {
                ["name"] = user.Grant.User, ["password_hash"] = HashOf(user.Password),
                ["hashing_algorithm"] = "rabbit_password_hashing_sha256", ["tags"] = new JsonArray(),
                ["limits"] = LimitsOf(user.Grant.User),
            })]),
            ["parameters"] = new JsonArray(SubscriberQueues.Policy(virtualHost, prefix)),
            ["permissions"] = new JsonArray([.. users.Select(user => new JsonObject
            {
                ["user"] = user.Grant.User, ["vhost"] = virtualHost,
                ["configure"] = user.Grant.Configure, ["write"] = user.Grant.Write, ["read"] = user.Grant.Read,
            })]),

            // As the transport declares them, so that an observer can subscribe before the first message of a kind was published.
            ["exchanges"] = new JsonArray([.. BusTraffic.Routes.Select(route => new JsonObject
            {
                ["name"] = prefix + route.Message, ["vhost"] = virtualHost, ["type"] = "fanout",
                ["durable"] = true, ["auto_delete"] = false, ["internal"] = false, ["arguments"] = new JsonObject(),
            })]),
        };
        return Encoding.UTF8.GetBytes(document.ToJsonString(MachineJson.Default.Options) + "\n");
    }

    public static bool IsHashOf(string password, string hash) =>
        HashOf(password, [.. Convert.FromBase64String(hash).Take(SaltBytes)]) == hash;

    private static JsonObject LimitsOf(string user) =>
        user == BusPermissions.NameOf(BusParty.Observer, null) || user == BusPermissions.NameOf(BusParty.Responder, null)
            ? new() { ["max-connections"] = ReaderConnectionsMax, ["max-channels"] = ReaderChannelsMax } : [];

    private static string HashOf(string password, byte[]? salt = null)
    {
        salt ??= RandomNumberGenerator.GetBytes(SaltBytes);
        return Convert.ToBase64String([.. salt, .. SHA256.HashData([.. salt, .. Encoding.UTF8.GetBytes(password)])]);
    }
}
