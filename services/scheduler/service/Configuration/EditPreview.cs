using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>Validates an edit, simulates it and has the nodes check its resources. Every preview and every change begins here.</summary>
/// <remarks>Call it outside a transaction: the responses of the nodes arrive through the database.</remarks>
internal sealed class EditPreview(
    UnitOfWorkFactory units, ConfigurationLoader loader, Simulation simulation, ClusterQueries queries, NodeInspections inspections,
    AgentReview agents)
{
    /// <summary>Below the 10 s for which clients wait for the result of a change.</summary>
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Reviews an edit. Changes nothing.</summary>
    /// <param name="command">The command that would apply it. If it is forced, the nodes are not asked.</param>
    /// <param name="ct">Ends it.</param>
    public async Task<EditReview> RunAsync(ApplyConfiguration command, CancellationToken ct)
    {
        (ClusterConfiguration current, string? stored, string text) = await units.Create().RunAsync(
            async (work, token) =>
            {
                ClusterConfiguration active = await loader.InForceAsync(work, token);
                StoredConfiguration? row = await ConfigurationStore.FindAsync(work, active.Digest, token);
                return (active, row?.Text, await ConfigurationChange.NumberedAsync(work, command, active, token));
            },
            ct);
        ConfigurationResult read = UnusableName.RefuseNew(ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn), current);
        ConfigurationResult before = ClusterConfigurationReader.Read(stored ?? "", ResourceTypeCatalog.BuiltIn);
        ConfigurationPreview preview = new() { Version = current.Version, Findings = Views(read, EditFindings.Between(before, read, [])) };
        preview = stored is not null && ConfigurationVersion.IsOnlyDifference(stored, text) ? preview with { IsUnchanged = true }
            : await units.Create().RunAsync((work, token) => ValidateAsync(work, current, preview, command.BaseVersion, read, token), ct);
        if (preview.Refusal is not null || read.Configuration is not { } offered)
        {
            return new EditReview(preview, current.Digest, []);
        }

        SimulationView? future = (await simulation.RunAsync(new(null, null, null, null, null), preview.IsUnchanged ? null : read, ct)).View;
        EditCheck check = new(current, offered, future?.Services ?? []);
        Task<(NodeName, NodeInspection?)[]> asked = command.IsForced == true ? Task.FromResult<(NodeName, NodeInspection?)[]>([])
            : AskAsync(check, text, ct);
        ConfigProblem[] introduced = command.IsForced == true ? [] : await agents.RunAsync(before, read, ct);
        (NodeName, NodeInspection?)[] responses = await asked;
        ConfigProblem[] found = [.. check.Findings(responses), .. introduced.Except(read.Diagnostics)];
        preview = preview with
        {
            Simulation = future,
            Operations = [.. (future?.Services ?? []).Where(one => !one.IsUnrelated).SelectMany(one => one.Operations ?? [])],
            Findings = Views(read, found.Union(introduced)),
            ForceReason = command.IsForced == true ? null : EditFindings.Objection(introduced) ?? check.Objection(responses),
        };
        return new EditReview(preview, current.Digest, found);
    }

    private static async Task<ConfigurationPreview> ValidateAsync(
        UnitOfWork work, ClusterConfiguration current, ConfigurationPreview preview, int? baseVersion, ConfigurationResult read,
        CancellationToken ct)
    {
        string? conflict = ConfigurationChange.ConflictOf(baseVersion, current);
        string? refusal = conflict ?? (read.Problems.Any(problem => problem.Severity == ConfigSeverity.Error)
            ? "the configuration has errors"
            : await ConfigurationChange.ObjectionAsync(work, current, read, ct));
        return refusal is null && read.Configuration is { } offered
            ? preview with { Version = offered.Version }
            : preview with { IsConflict = conflict is not null, Refusal = refusal };
    }

    private static ConfigurationFindingView[] Views(ConfigurationResult read, IEnumerable<ConfigProblem> introduced)
    {
        HashSet<ConfigProblem> added = [.. introduced];
        return
        [
            .. added.Union(read.Diagnostics).OrderBy(problem => problem.Severity != ConfigSeverity.Error)
                .Take(ConfigurationChange.FindingsMax)
                .Select(problem => new ConfigurationFindingView
                {
                    Line = problem.Line,
                    Severity = problem.Severity.ToString().ToLowerInvariant(),
                    Code = problem.Code,
                    Text = problem.Text,
                    IsNew = added.Contains(problem),
                }),
        ];
    }

    private async Task<(NodeName, NodeInspection?)[]> AskAsync(EditCheck check, string text, CancellationToken ct) => await Task.WhenAll(
        from node in (await queries.ClusterAsync(ct)).Nodes
        where node.State == NodeState.Online
        let resources = check.For(node.Name)
        where !resources.IsEmpty
        select AskAsync(node, new InspectNode { Id = NodeInspections.NewId(), ConfigurationText = text, Resources = resources }, ct));

    /// <summary>The bound also covers the send, which waits while the broker is unavailable.</summary>
    private async Task<(NodeName, NodeInspection?)> AskAsync(NodeView node, InspectNode query, CancellationToken ct)
    {
        using CancellationTokenSource bound = CancellationTokenSource.CreateLinkedTokenSource(ct);
        bound.CancelAfter(NodeTimeout);
        try
        {
            return (node.Name, await inspections.AskAsync(node, query, NodeTimeout, bound.Token));
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return (node.Name, null);
        }
    }
}
