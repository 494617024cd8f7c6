using System.Collections.Frozen;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Quorate.Contracts;
using Quorate.Model.Domains;

namespace Quorate.Model.Configuration;

/// <summary>Digests the rules that decide where a service runs: its failover domain, its exclusivity and its own colocations.</summary>
/// <remarks>
/// Only the meaning counts. Names of domains and services, the order of elements and the gaps between priorities do not. Digests are
/// stored with the services, so a change of their form makes every running service fail back once.
/// </remarks>
internal static class PlacementRules
{
    private const int DigestBytes = 8;

    /// <summary>Each digest is computed on first use, so that an error concerns only the services that ask for it (rule S13).</summary>
    public static FrozenDictionary<ServiceName, Lazy<string>> Of(ClusterConfiguration configuration)
    {
        Dictionary<string, Lazy<string>> domains = configuration.FailoverDomains
            .ToDictionary(pair => pair.Key, pair => new Lazy<string>(() => Digest(Meaning(pair.Value))), StringComparer.OrdinalIgnoreCase);
        return configuration.Services.ToFrozenDictionary(service => service.Name, service => new Lazy<string>(() => Digest(string.Join(
            '\n',
            domains.GetValueOrDefault(service.Domain ?? "")?.Value ?? "",
            service.Exclusive > 0,
            service.Dependencies.Count(dependency => dependency.Colocate == Colocation.Always),
            service.Dependencies.Count(dependency => dependency.Colocate == Colocation.Never)) + Meaning(service.Preferences))));
    }

    /// <summary>Empty without preferences, so that the digests of earlier releases stay valid.</summary>
    private static string Meaning(IEnumerable<ServicePreference> preferences) =>
        string.Concat(preferences.Select(preference => preference.IsApart ? "\navoid" : "\nprefer").Order(StringComparer.Ordinal));

    private static string Meaning(FailoverDomain domain)
    {
        IEnumerable<string> ranks = domain.Members
            .GroupBy(member => domain.IsOrdered ? member.Priority ?? int.MaxValue : 0, member => member.Node)
            .OrderBy(rank => rank.Key)
            .Select(rank => string.Join('\t', rank.Order()));
        return string.Create(CultureInfo.InvariantCulture, $"{domain.IsRestricted}\n{domain.IsNoFailback}\n{string.Join('\n', ranks)}");
    }

    private static string Digest(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, DigestBytes);
}
