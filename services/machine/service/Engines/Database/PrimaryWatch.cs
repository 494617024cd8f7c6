using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Replaces a working primary that neither other server can use. See <see cref="PrimaryComplaints"/>.</summary>
internal sealed class PrimaryWatch(LocalMachine machine)
{
    /// <summary>The pause between two rounds while something is wrong.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Commits nothing, so that a slow disk does not count. Both directions carry packets of the largest size.</summary>
    public const string Statement = "SELECT is_maintenance <> 0, @filler FROM quorum_state";

    private const int Servers = 3;

    /// <summary>A login costs both servers far more than a read, so in calm rounds only one in so many has a new session.</summary>
    private const int RoundsPerLogin = 4;

    private static readonly string Filler = new('.', 32 * 1024);

    private static readonly TimeSpan CalmPause = TimeSpan.FromSeconds(2);

    /// <summary>Added to that without an alarm. The replica raises one if the primary is late, and a complaint does so too.</summary>
    private static readonly TimeSpan RestTime = TimeSpan.FromSeconds(13);
    private static readonly TimeSpan OwnTestMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstTestMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ConfirmationMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan SuccessorWaitMax = TimeSpan.FromSeconds(20);

    private readonly SuccessionWatch _succession = new(machine);
    private bool _isQuestionValid;
    private int _calmRounds;

    private EtcdCluster Store => EtcdCluster.OfPatroni(machine);

    public async Task CheckAsync()
    {
        ClusterRecord cluster = machine.Cluster;
        bool isCalm = true;
        if (cluster.JoinedServers() is { Length: Servers } servers && cluster.RunsDatabase(machine.Node) && machine.State.IsComplete
            && await Store.TryReadAsync() is { } keys)
        {
            PrimaryComplaints complaints = new(keys, servers);
            isCalm = keys.Leader == machine.Node ? await ReviewAsync(complaints)
                : keys.Leader is { } primary ? await TestAsync(primary, complaints)
                : !PrimaryComplaints.HasResigned(keys) || await _succession.CheckAsync(mayChange: true) is null;
        }

        _calmRounds = isCalm ? _calmRounds + 1 : 0;
        if (!isCalm)
        {
            machine.Alarm.Raise();
            return;
        }

        await machine.DelayAsync(CalmPause);
        if (!machine.Alarm.IsRaised)
        {
            // So rare a round always logs in.
            _calmRounds = 0;
            await machine.Alarm.PauseAsync(TimeSpan.Zero, RestTime, machine.Cancellation);
        }
    }

    /// <summary>On a standby. True if the primary is usable.</summary>
    private async Task<bool> TestAsync(string primary, PrimaryComplaints complaints)
    {
        (string key, EtcdClient etcd) = (PrimaryComplaints.KeyOf(machine.Node), Store.Client);
        string Login(string server) => DatabaseAccess.WriterConnection(machine.Cluster, server);
        bool isUsable = await TryReadAsync(
            Login(primary) + (_calmRounds % RoundsPerLogin == 0 ? "" : LocalMachine.Pooled),
            complaints.Question == 0 ? FirstTestMax : ConfirmationMax) is not null;

        // If the other standby fails too, the fault may be this server's, and no successor would be better.
        if (!isUsable && complaints.MayResign && complaints.Servers.Except([primary, machine.Node]).ToArray() is [var other]
            && await TryReadAsync(Login(other), FirstTestMax) is not null)
        {
            await etcd.TryCommitAsync([], etcd.Put(key, complaints.Complaint, await etcd.GrantLeaseAsync(PrimaryComplaints.Lifetime)));
        }
        else if (complaints.Keys.RevisionOf(key) != 0)
        {
            await etcd.TryCommitAsync([], etcd.Delete(key));
        }

        return isUsable || !complaints.MayResign;
    }

    /// <summary>On the primary's server. True if no standby complains.</summary>
    private async Task<bool> ReviewAsync(PrimaryComplaints complaints)
    {
        EtcdClient etcd = Store.Client;
        bool wasQuestionValid = _isQuestionValid && complaints.Question != 0;
        _isQuestionValid = false;
        if (!complaints.AreUnanimous || !complaints.MayResign || machine.Store.IsLocked(EngineUnit.Lock)
            || await TryReadAsync($"{DatabaseAccess.LocalConnection};Database=quorate", OwnTestMax) is not [[false, _]])
        {
            return !complaints.IsAnyOpen;
        }

        if (!wasQuestionValid)
        {
            await etcd.TryCommitAsync(
                [], etcd.Put(PrimaryComplaints.QuestionKey, machine.Node, await etcd.GrantLeaseAsync(PrimaryComplaints.Lifetime)));
        }
        else if (complaints.AreConfirmed && await etcd.TryCommitAsync(
            [(PrimaryComplaints.QuestionKey, complaints.Question), (PrimaryComplaints.ResignedKey, 0)],
            etcd.Put(PrimaryComplaints.ResignedKey, machine.Node, await etcd.GrantLeaseAsync(PrimaryComplaints.ResignationInterval))))
        {
            await ResignAsync();
            return true;
        }

        _isQuestionValid = true;
        return false;
    }

    /// <summary>Patroni elects a synchronous standby. If it has dropped both, a <see cref="Succession"/> chooses one.</summary>
    private async Task ResignAsync()
    {
        machine.Host.Log(LogEvent.Repair, $"giving up the primary database, because no other server can use its port {Ports.Postgres}");
        try
        {
            await EngineUnit.Database.StopAsync(machine);
            await Retry.UntilAsync(
                "another server to become the primary",
                async () => (await Store.TryReadAsync())?.Leader is { } leader && leader != machine.Node,
                machine, SuccessorWaitMax, Interval);
        }
        finally
        {
            await EngineUnit.Database.StartAsync(machine.Uncancelled());
        }
    }

    /// <summary>A late statement is left to its own timeout, because cancelling it needs another connection to that port.</summary>
    private Task<object?[][]?> TryReadAsync(string connection, TimeSpan timeMax) =>
        machine.QueryAsync(connection, Statement, ("filler", Filler)).OrNullAsync()
            .WaitAsync(timeMax, machine.Host.Time, machine.Cancellation).OrNullAsync();
}
