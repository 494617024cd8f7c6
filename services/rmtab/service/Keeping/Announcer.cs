using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Telemetry;
using Quorate.Rmtab.Service.MountPoints;

namespace Quorate.Rmtab.Service.Keeping;

/// <summary>Tells the cluster: who the clients of an export are, and what went wrong with it.</summary>
internal sealed class Announcer(RmtabSettings settings, IBusSender bus, MessageRaiser messages, ILogger<Announcer> logger)
{
    private const string Component = "rmtab";

    /// <summary>Tells what was not told yet. While the bus is away it stays untold, and the next look tries again.</summary>
    public async Task TellAsync(KeptExport export, CancellationToken cancellation)
    {
        if (export is { IsUntold: true, State.Stamp: { } stamp })
        {
            export.IsUntold = !await bus.TryPublishAsync(
                new RmtabChanged
                {
                    Service = export.Service,
                    Node = settings.Node,
                    MountPoint = export.Path,
                    Epoch = stamp.Epoch,
                    Version = stamp.Version,
                    Clients = export.State.Clients.ToClients(),
                },
                cancellation);
        }
    }

    /// <summary>Logs the numbered messages of one look that the look before did not have, and makes them known; returns at once.</summary>
    public void Raise(KeptExport export, ImmutableArray<RaisedMessage> raised)
    {
        ImmutableArray<string> before = export.Raised;
        export.Raised = [.. raised.Select(static message => MessageText.Format(message.Message, [.. message.Arguments]))];
        foreach ((RaisedMessage message, string text) in raised.Zip(export.Raised).Where(pair => !before.Contains(pair.Second)))
        {
            Raise(message, text, export.Service);
        }
    }

    /// <summary>The same for what happened once.</summary>
    public void Raise(ServiceName service, ImmutableArray<RaisedMessage> raised)
    {
        foreach (RaisedMessage message in raised)
        {
            Raise(message, MessageText.Format(message.Message, [.. message.Arguments]), service);
        }
    }

    /// <summary>The same for a message that concerns no export and says nothing but its template.</summary>
    public void Raise(CatalogueMessage message) => Raise(new RaisedMessage(message, []), MessageText.Format(message), service: null);

    private void Raise(RaisedMessage message, string text, ServiceName? service)
    {
        logger.Catalogued(message.Message, message.Arguments);
        // One that the bus does not take is in this node's log; nobody waits for it.
        _ = messages.TryRaiseAsync((int)message.Message, text, Component, service, settings.Node);
    }
}
