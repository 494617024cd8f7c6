using Quorate.Machine.Core.Repair;
using Quorate.Machine.Core.Returning;

namespace Quorate.Machine.Service.Returning;

/// <summary>In quorate-repair: while a server is missing, finds out whether another cluster has its name, or this server's.</summary>
internal sealed class BelongingWatch(LocalMachine machine)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private volatile ServerProblem[] _problems = [];
    private bool _wasInDoubt;

    public IEnumerable<ServerProblem> Problems => _problems;

    /// <summary>Each request starts a process on the other machine, so none is sent until a problem has lasted for a round.</summary>
    public async Task CheckAsync(bool lacksRedundancy)
    {
        (ClusterRecord cluster, Resumptions resumptions) = (machine.Cluster, new(machine));
        (bool isLasting, _wasInDoubt) = (_wasInDoubt && lacksRedundancy, lacksRedundancy);
        bool isRestoring = cluster.Founding != 0 && cluster.JoinedServers().Length < cluster.Servers.Count;
        if (machine.Host.Exists(BootFiles.Uncompared) || !(isLasting || isRestoring || resumptions.Read() is not []))
        {
            _problems = [];
            return;
        }

        Belonging found = (await Survey.TakeAsync(machine)).Belonging;
        if (found.Own.HasServed && found.Decide() is { } exclusion)
        {
            await MachineExclusion.BeginAsync(exclusion, machine);
            return;
        }

        resumptions.KeepOnly(cluster.JoinedServers().Except(found.Fellows.Where(other => other.HasServed).Select(other => other.Node)));
        _problems =
        [
            .. found.Responses.Select(other => other.Exclusion).OfType<Exclusion>().Select(other => Problem(other.Text, other.Remedy)),
            .. found.Responses.Where(other => other.Exclusion is null).Except(found.Fellows).Select(other => other.Node)
                .Concat(found.Foreign).Select(name => Problem(
                    $"{name} belongs to another founding of the cluster, and is not used",
                    $"Run on {name}: quorate node remove {name} --force; quorate join --replace TOKEN")),
        ];
    }

    private static ServerProblem Problem(string text, string remedy) => new("excluded", ServerProblem.Warning, text, remedy);
}
