using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Core.Successors;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Status;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Reads for people and programs: rows only, nothing remembered.</summary>
internal sealed class ClusterQueries(
    IDatabase database, UnitOfWorkFactory units, ConfigurationHolder configuration, IEnumerable<IWarningSource> warningSources,
    ConfirmationStore confirmations, ServiceCache cache)
{
    /// <summary>Everything at a glance, from one moment.</summary>
    public Task<ClusterView> ClusterAsync(CancellationToken ct) => units.Create().RunAsync(
        async (work, token) =>
        {
            ClusterConfiguration current = configuration.Current;
            (Freshness freshness, DateTimeOffset? confirmedAt) = await confirmations.ReadAsync(work.Connection, work.Transaction, token);
            List<ServiceView> unreadable = [];
            IReadOnlyList<StoredService> services = await cache.ReadAllAsync(work, broken => unreadable.Add(Unreadable(broken)), token);
            // Read after the services, so that it knows every owner that they name.
            MembershipChanged? membership = await MembershipStore.NewestAsync(work, token);
            IReadOnlyDictionary<string, HealthVerdict?> hosts = HealthRules.OfHosts(membership);
            ClusterView cluster = new()
            {
                Name = current.ClusterName,
                IsQuorate = membership?.IsQuorate ?? false,
                Generation = membership?.Generation ?? 0,
                Votes = membership?.Votes ?? 0,
                VotesNeeded = membership?.VotesNeeded ?? current.Quorum.VotesNeeded,
                IsMaintenance = membership?.IsMaintenance ?? false,
                IsLocked = membership?.IsLocked ?? false,
                ConfigurationVersion = current.Version,
                ConfigurationDigest = current.PublicDigest,
                ConfirmedAt = confirmedAt,
                Nodes = Nodes(current, membership),
                Services = [.. services.Select(service => View(service, hosts, membership)).Concat(unreadable)
                    .Where(service => IsShown(current, service)).Select(service => WithClone(current, service))
                    .OrderBy(service => service.Name)],
            };
            List<WarningView> warnings = [];
            foreach (IWarningSource source in warningSources)
            {
                warnings.AddRange(await source.ReadAsync(work, cluster, token));
            }

            return WithFreshness(cluster, freshness) with { Warnings = warnings.Count > 0 ? warnings : null };
        },
        ct);

    /// <summary>Sets the freshness of the cluster and of each node and service, and the state of drains, which depends on it.</summary>
    public static ClusterView WithFreshness(ClusterView cluster, Freshness freshness)
    {
        ClusterView judged = cluster with
        {
            Freshness = freshness,
            Services = [.. cluster.Services.Select(service => HealthRules.WithFreshness(service, freshness))],
        };
        return judged with
        {
            Nodes =
                [.. cluster.Nodes.Select(node => node with { Freshness = freshness, DrainState = DrainProgress.StateOf(node, judged) })],
        };
    }

    /// <summary>What was taken out of the configuration stays in sight until it is proven to run nowhere.</summary>
    private static bool IsShown(ClusterConfiguration configuration, ServiceView service) =>
        configuration.FindService(service.Name) is not null || service.Owner is not null || service.Flags.Contains("held");

    internal static ServiceView WithClone(ClusterConfiguration configuration, ServiceView service) =>
        configuration.FindService(service.Name)?.InClone is { } member
            ? service with { CloneName = member.Name, CloneRole = member.Role }
            : service;

    /// <summary>One service that is configured, or was and may still run; null when there is none such.</summary>
    public async Task<ServiceView?> ServiceAsync(ServiceName name, CancellationToken ct)
    {
        if (MembersOf(name).Length > 0)
        {
            return CloneSummary.Find((await ClusterAsync(ct)).Services, name);
        }

        await using DbConnection connection = await database.OpenAsync(ct);
        (Freshness freshness, _) = await confirmations.ReadAsync(connection, null, ct);
        try
        {
            return await ServiceStore.ReadAsync(connection, name, ct) is { } stored
                && await MembershipStore.NewestAsync(connection, ct) is var membership
                && View(stored, HealthRules.OfHosts(membership), membership) is var view
                && IsShown(configuration.Current, view)
                ? HealthRules.WithFreshness(WithClone(configuration.Current, view), freshness)
                : null;
        }
        catch (RowUnreadableException broken) when (configuration.Current.FindService(name) is not null)
        {
            return HealthRules.WithFreshness(WithClone(configuration.Current, Unreadable(broken)), freshness);
        }
    }

    /// <summary>A node as the newest membership names it; null when it does not.</summary>
    public Task<MemberNode?> MemberAsync(NodeName name, CancellationToken ct) => units.Create().RunAsync(
        async (work, token) => (await MembershipStore.NewestAsync(work, token))?.Nodes.FirstOrDefault(node => node.Name == name), ct);

    /// <summary>One configured node; null when there is none such.</summary>
    public ClusterNode? FindNode(NodeName name) => configuration.Current.FindNode(name);

    /// <summary>True for a service or a whole clone of the active configuration.</summary>
    public bool IsConfigured(ServiceName name) => configuration.Current.FindService(name) is not null || MembersOf(name).Length > 0;

    /// <summary>A hint to append to the error about an unknown service.</summary>
    public string Suggest(ServiceName typed) =>
        NameSuggestion.Hint(typed.Value, configuration.Current.Services.Select(service => service.Name.Value));

    /// <summary>The role and the instances of a clone; empty if the name is not that of a clone.</summary>
    public ServiceName[] MembersOf(ServiceName clone) => CloneCommand.Members(configuration.Current, clone);

    /// <summary>A hint to append to the error about an unknown node.</summary>
    public string Suggest(NodeName typed) => NameSuggestion.Hint(typed.Value, configuration.Current.Nodes.Select(node => node.Name.Value));

    /// <summary>The failover domains of the configuration in force.</summary>
    public IReadOnlyList<string> Domains => [.. configuration.Current.FailoverDomains.Keys];

    /// <summary>The failover domain that a service names; null for one that names none.</summary>
    public string? DomainOf(ServiceName name) => configuration.Current.FindService(name)?.Domain;

    /// <summary>The last transitions of a service before one of them, oldest first.</summary>
    public async Task<IReadOnlyList<TransitionView>> HistoryAsync(ServiceName name, int last, long before, CancellationToken ct)
    {
        if (MembersOf(name) is [_, ..] members)
        {
            List<TransitionView> all = [];
            foreach (ServiceName member in members)
            {
                all.AddRange((await HistoryAsync(member, last, before, ct)).Select(transition => transition with { Member = member }));
            }

            return [.. all.OrderBy(transition => transition.Id).TakeLast(last)];
        }

        await using DbConnection connection = await database.OpenAsync(ct);
        IEnumerable<HistoryRow> rows = await connection.QueryAsync<HistoryRow>(new CommandDefinition(
            """
            SELECT id, at, from_state, to_state, owner, epoch, reason, cause FROM scheduler_history
            WHERE service = @name AND id < @before ORDER BY id DESC LIMIT @last
            """,
            new { name = name.Value, last, before }, cancellationToken: ct));
        return [.. rows.Reverse().Select(row => new TransitionView
        {
            Id = row.Id,
            At = DateTimeOffset.FromUnixTimeMilliseconds(row.At),
            From = Enum.Parse<ServiceState>(row.FromState, ignoreCase: true),
            To = Enum.Parse<ServiceState>(row.ToState, ignoreCase: true),
            Owner = row.Owner is null ? null : new NodeName(row.Owner),
            Epoch = row.Epoch,
            Reason = row.Reason,
            Cause = row.Cause,
        })];
    }

    internal static NodeView[] Nodes(ClusterConfiguration configuration, MembershipChanged? membership)
    {
        Dictionary<NodeName, MemberNode> known = membership?.Nodes.ToDictionary(node => node.Name) ?? [];
        return [.. configuration.Nodes.Select(node => known.TryGetValue(node.Name, out MemberNode? member)
            ? new NodeView
            {
                Name = node.Name,
                Id = node.Id,
                State = member.State,
                Votes = node.Votes,
                Incarnation = member.Incarnation,
                Since = member.Since,
                OnLeaseLoss = member.OnLeaseLoss,
                IsDrained = member.IsDrained,
                IsHandingOver = member.IsHandingOver,
                IsFlapping = member.IsFlapping,
                Boot = member.Boot,
                RidesThroughUntil = member.RidesThroughUntil,
                FenceDevices = member.FenceDevices,
                Problems = member.Problems ?? [],
            }
            : new NodeView { Name = node.Name, Id = node.Id, State = NodeState.Absent, Votes = node.Votes, Since = default })];
    }

    /// <summary>A row that says something impossible is shown as such, beside those that are sound.</summary>
    private static ServiceView Unreadable(RowUnreadableException broken) => new()
    {
        Name = broken.Service,
        State = ServiceState.Uninitialized,
        Epoch = 0,
        Flags = ["unreadable"],
        Restarts = 0,
        Since = default,
        Reason = broken.Message,
        Health = ServiceHealth.Unknown,
        HealthReason = broken.Message,
    };

    /// <summary>A row as every interface shows it.</summary>
    internal static ServiceView View(StoredService stored, IReadOnlyDictionary<string, HealthVerdict?> hosts, MembershipChanged? membership)
    {
        ServiceRecord record = stored.Record;
        HealthVerdict verdict = HealthRules.Of(record, stored.Parked is not null, hosts);
        (NodeName? successor, string? noSuccessor) = SuccessorRules.Shown(record);
        return new ServiceView
        {
            Name = record.Name,
            State = record.State,
            Owner = record.Owner,
            LastOwner = record.LastOwner,
            Epoch = record.Epoch,
            Flags = stored.Parked is null ? ServiceStore.Flags(record) : [.. ServiceStore.Flags(record), "parked"],
            Restarts = record.Restarts,
            Since = record.Since,
            // As SQL shows it, where no text holds a NUL.
            Reason = SchedulerJson.Storable(stored.Parked ?? IncompleteServices.StatusReason(record)),
            CheckResult = CheckHistory.ShownFor(record),
            IsDisplaced = record.Checks is { IsDisplaced: true },
            InterruptedRunAt = ServiceFacts.InterruptedRunAt(record),
            Successor = successor,
            NoSuccessorReason = noSuccessor is null ? null : SchedulerJson.Storable(noSuccessor),
            OwnerIncarnation = record.OwnerIncarnation,
            HasFailedEverywhere = record is { StartFailures: > 0, State: not (ServiceState.Started or ServiceState.Migrating) },
            FailsOn = record.FailsOn?.Select(failure => failure.Node).ToArray(),
            RunsTwice = record.Owner is not null && StrayCopies.Describe(record) is not null,
            LacksReplica = record is { NoReplica: not null, Degradation: null, Checks.Result: not CheckResult.Failed },
            IsServing = Serving.ByRecord(record, membership),
            DoubtedUntil = Serving.DoubtedUntil(record),
            Health = verdict.Health,
            HealthReason = SchedulerJson.Storable(verdict.Reason),
        };
    }

    private sealed class HistoryRow
    {
        public long Id { get; set; }

        public long At { get; set; }

        public string FromState { get; set; } = "";

        public string ToState { get; set; } = "";

        public string? Owner { get; set; }

        public long Epoch { get; set; }

        public string Reason { get; set; } = "";

        public string Cause { get; set; } = "";
    }
}
