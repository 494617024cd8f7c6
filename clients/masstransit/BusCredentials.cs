using System.Text.Json;

namespace Quorate.Client.MassTransit;

/// <summary>Where the brokers of a cluster are, and how to log in. <c>quorate broker credentials ROLE --json</c> prints them.</summary>
public sealed class BusCredentials
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { RespectNullableAnnotations = true };

    /// <summary><c>operator</c>, <c>responder</c> or <c>observer</c>. Queue names must begin with the role.</summary>
    public required string Role { get; init; }

    /// <summary>A URL for each broker, such as <c>amqps://operator:PASSWORD@alpha:5681</c>, all with the same login.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    /// <summary>The only certificate authorities to trust, as PEM text. Null trusts the system's.</summary>
    public string? CertificateAuthority { get; init; }

    /// <summary>The cluster's <c>Quorate__BusPrefix</c>, if it has one.</summary>
    public string? Prefix { get; init; }

    /// <summary>For a responder: the API token that permits its commands, and is recorded as their author.</summary>
    public string? Token { get; set; }

    /// <summary>Reads a credentials file.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">It is not a credentials file.</exception>
    public static BusCredentials Load(string path)
    {
        try
        {
            return JsonSerializer.Deserialize<BusCredentials>(File.ReadAllText(path), Json) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            // The parser's message can quote the password.
            throw new InvalidDataException($"{path} is not a credentials file; create it with: quorate broker credentials ROLE --json");
        }
    }
}
