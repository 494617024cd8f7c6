using Quorate.Cli.Api;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Fencing;

namespace Quorate.Cli.Fence;

/// <summary>Says what <c>quorate fence ack</c> risks, and asks an operator at a terminal. A script gets the warning only.</summary>
internal static class AcknowledgementPrompt
{
    /// <summary>The command must also work while no scheduler responds.</summary>
    private static readonly TimeSpan StatusTimeMax = TimeSpan.FromSeconds(5);

    /// <summary>False if the operator has declined.</summary>
    public static async Task<bool> ConfirmAsync(ClusterApi api, string[] names, bool isConfirmed, CancellationToken cancellation)
    {
        bool asks = !isConfirmed && !Console.IsInputRedirected && !Console.IsOutputRedirected && !Console.IsErrorRedirected;
        ILookup<bool, NodeName> isPeer =
            names.Select(name => new NodeName(name)).ToLookup(node => PeerAcknowledgement.Find(node) is not null);

        // Without a question, the quorum service gives the warning in its response.
        string[] risks =
        [
            .. isPeer[true].Select(AcknowledgementRisk.Unlimited),
            .. asks && isPeer.Contains(false) ? await FindRisksAsync(api, isPeer[false], cancellation) : [],
        ];
        foreach (string risk in risks)
        {
            Console.Error.WriteLine(PlainText.Line($"warning: {risk}."));
        }

        if (!asks || risks.Length == 0)
        {
            return true;
        }

        Console.Error.Write(PlainText.Line($"Is the power of {string.Join(" and ", names)} really off? [y/N]") + " ");
        return Console.ReadLine()?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static async Task<IEnumerable<string>> FindRisksAsync(
        ClusterApi api, IEnumerable<NodeName> nodes, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(StatusTimeMax);
        IEnumerable<string> unknown =
            nodes.Select(node => $"the state of {node} is unknown: if it still has power, it may keep its services running");
        try
        {
            ClusterView cluster = await api.GetStatusAsync(limit.Token);
            return cluster.Freshness == Freshness.Fresh
                ? nodes.Select(node => AcknowledgementRisk.Of(node, cluster)).OfType<string>() : unknown;
        }
        catch (Exception failure) when (failure is (NoAnswerException and not AccessRefusedException) or OperationCanceledException
            && !cancellation.IsCancellationRequested)
        {
            return unknown;
        }
    }
}
