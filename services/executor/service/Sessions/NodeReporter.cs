using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Clones;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Executor.Service.Leases;
using Quorate.Hosting.Bus;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Publishes the inventory of an incarnation, and its other reports to the schedulers. Any of them may be lost.</summary>
internal sealed class NodeReporter(
    SessionParts parts, GuardReport.Hello greeting, LeaseKeeper lease, Func<ImmutableArray<InventoryEntry>> services, AgentReports reports,
    Func<bool> isUnsettled)
{
    private volatile InventoryRhythm _rhythm = new();

    /// <summary>Its report is repeated with each inventory. Null under a guard that cannot run clones.</summary>
    public AttributeExchange? Attributes { get; set; }

    /// <summary>Returns the report that is repeated with each inventory.</summary>
    public Func<PreparedStartReport>? Starts { get; set; }

    public void SendInventory() => SendStarts(Starts?.Invoke());

    /// <summary>Call it once per ttl. It sends nothing while <see cref="InventoryRhythm"/> finds no need.</summary>
    public void RepeatInventory() => SendInventory(Starts?.Invoke(), isUrgent: isUnsettled() || !parts.Bus.IsAlive);

    /// <summary>Sends an inventory with this report.</summary>
    public void SendStarts(PreparedStartReport? report) => SendInventory(report, isUrgent: true);

    public void SendInspection(NodeInspection inspection, IReadOnlyList<AgentRun>? runs)
    {
        if (lease.Current.IsAdmitted)
        {
            Send(new NodeInspected { Node = greeting.Node, Incarnation = greeting.Incarnation, Inspection = inspection, Runs = runs });
        }
    }

    public void SendFindings(IReadOnlyList<CopyFinding> findings) =>
        Send(new CopiesSearched { Node = greeting.Node, Incarnation = greeting.Incarnation, Findings = findings });

    public void SendSurvey(StraySurvey survey) =>
        Send(new StraysSurveyed { Node = greeting.Node, Incarnation = greeting.Incarnation, Sequence = parts.Clock.Now, Survey = survey });

    public void SendAttributes()
    {
        if (lease.Current.IsAdmitted && Attributes?.Report() is { } report)
        {
            Send(new AttributesReported { Node = greeting.Node, Incarnation = greeting.Incarnation, Report = report });
        }
    }

    private void SendInventory(PreparedStartReport? report, bool isUrgent)
    {
        NodeInventory inventory = Inventory() with { Runs = reports.Take() };
        inventory = report is null ? inventory
            : Carriers.Wrap(new StartsReported { Node = greeting.Node, Incarnation = greeting.Incarnation, Report = report }, inventory);
        if (isUrgent || _rhythm.IsDue(inventory))
        {
            _rhythm = _rhythm.After(inventory, isUrgent);
            parts.Bus.Publish(inventory);
        }
    }

    private void Send(object report) => parts.Bus.Publish(Carriers.Wrap(report, Inventory()));

    private NodeInventory Inventory() => new()
    {
        Node = greeting.Node,
        Incarnation = greeting.Incarnation,
        Sequence = parts.Clock.Now,
        Generation = parts.Witness.Highest?.Generation ?? 0,
        Services = services(),
        AcceptsInspection = true,
        Attributes = Attributes?.Report(),
        Unmanaged = parts.Adoption.Unmanaged,
    };
}
