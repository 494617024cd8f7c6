using System.Net;
using System.Net.NetworkInformation;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Configuration;

namespace Quorate.Machine.Service.Pair;

/// <summary>Finds a reason why this server should not be the one that survives a cut.</summary>
internal static class RaceChecks
{
    private static readonly TimeSpan SystemdTimeMax = TimeSpan.FromMilliseconds(500);

    /// <param name="address">This server's address on the link to its peer, if known.</param>
    /// <param name="quorumd">Has the heuristics, if any.</param>
    public static async Task<Handicap?> FindHandicapAsync(IPAddress? address, TieBreaker? quorumd, LocalMachine machine)
    {
        try
        {
            return FindLinkFault(address) is { } fault ? new(fault, IsOfNetwork: true)
                : await FailsHeuristicsAsync(quorumd, machine) ? new("fails its heuristics", IsOfNetwork: true)
                : await machine.Units.IsShuttingDownAsync(SystemdTimeMax) ? new("is shutting down") : null;
        }
        catch (Exception failure) when (Failure.IsExpected(failure) || failure is NetworkInformationException)
        {
            return new($"cannot check itself: {failure.Message}");
        }
    }

    /// <summary>Some network managers remove the address when the carrier is lost.</summary>
    internal static string? FindLinkFault(IPAddress? address) => address is null ? null
        : NetworkInterface.GetAllNetworkInterfaces()
            .FirstOrDefault(link => link.GetIPProperties().UnicastAddresses.Any(own => own.Address.Equals(address))) switch
        {
            null => $"has lost its address {address}",
            { OperationalStatus: OperationalStatus.Up or OperationalStatus.Unknown } => null,
            var link => $"has no carrier on {link.Name}",
        };

    /// <summary>Each runs once. The node's own result needs several failures, and would come after the race.</summary>
    internal static async Task<bool> FailsHeuristicsAsync(TieBreaker? quorumd, LocalMachine machine)
    {
        int[] scores = await Task.WhenAll((quorumd?.Heuristics ?? []).Select(async heuristic =>
            await machine.TryRunAsync(
                ["/bin/sh", "-c", $"exec >/dev/null 2>&1\n{heuristic.Program}"], heuristic.Timeout)
                is null ? 0 : heuristic.Score));
        return scores.Length > 0 && scores.Sum() < quorumd?.MinScore;
    }
}
