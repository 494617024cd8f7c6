using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Dashboard;

/// <summary>A service's condition. The stored state stays <c>started</c> while the owner is lost or quorum is dissolved.</summary>
internal sealed record ServiceHealth(ServiceView Service, string State, string Tone, string Reason)
{
    public bool IsProblem => Tone is "bad" or "warn";

    public bool IsRunning => State is "started" or "migrating";

    /// <summary>Sorts the worst first.</summary>
    public int Rank => Tone switch { "bad" => 0, "warn" => 1, _ => 2 };

    public static ServiceHealth Of(ServiceView service, ClusterView cluster)
    {
        if (cluster.Nodes.FirstOrDefault(node => node.Name == service.Owner) is { State: not NodeState.Online } owner
            && service.State != ServiceState.Failed)
        {
            string next = owner.State == NodeState.Lost ? " Recovery waits for fencing." : "";
            return new(service, "owner lost", "bad", $"{owner.Name} is {Display.Word(owner.State)}.{next}");
        }
        if (!cluster.IsQuorate && !cluster.IsMaintenance && service.State == ServiceState.Started)
        {
            return new(service, "no quorum", "bad", $"{service.Owner} has no lease, and may have stopped the service.");
        }
        string state = Display.Word(service.State);
        string[] tones = [.. service.Flags.Append(state).Select(Display.Tone)];
        string tone = tones.Contains("bad") || service.State == ServiceState.Stopped ? "bad"
            : tones.Contains("warn") ? "warn"
            : Display.Tone(state);
        return new(service, state, tone, service.Reason);
    }
}
