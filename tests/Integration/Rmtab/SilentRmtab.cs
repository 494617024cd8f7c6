using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Contracts.V1;
using Quorate.Contracts;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Exports;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Telemetry;
using ExecutorMessages = Quorate.Executor.Service.MessageRaiser;

namespace Quorate.Tests.Integration.Rmtab;

/// <summary>An executor's bus that leads to an rmtab service which never answers.</summary>
/// <param name="refusal">What sending throws; null where the message is taken.</param>
internal sealed class SilentRmtab(Exception? refusal = null) : IExecutorBus
{
    private static readonly NodeName Node = new("n1");

    /// <summary>The directories that it was asked about, in order.</summary>
    public List<string> Asked { get; } = [];

    /// <summary>The numbers of the messages that were raised.</summary>
    public List<int> Raised { get; } = [];

    /// <summary>An executor's side of the conversation.</summary>
    public ExportHandshake Handshake()
    {
        IMeterFactory meters = new ServiceCollection().AddMetrics().BuildServiceProvider().GetRequiredService<IMeterFactory>();
        ExecutorMessages messages = new(Node, this, new Instruments(meters, "executor"), TimeProvider.System, NullLogger.Instance);
        return new ExportHandshake(Node, new Incarnation("a"), this, messages, NullLogger.Instance);
    }

    public void Publish<T>(T message) where T : class
    {
        if (message is MessageRaised raised)
        {
            Raised.Add(raised.Number);
        }
    }

    public Task<SendOutcome> AskRmtabAsync(SyncRmtab request, CancellationToken cancellation)
    {
        Asked.Add(request.MountPoint);
        return refusal is null ? Task.FromResult(SendOutcome.Sent) : Task.FromException<SendOutcome>(refusal);
    }

    public bool IsAlive => true;

    public Task<IAsyncDisposable> ConnectAsync(NodeName node, Incarnation incarnation, IIncarnationInbox inbox, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<IAsyncDisposable> ConnectClonesAsync(
        NodeName node, Incarnation incarnation, Action<NotifyInstance> notify, Action<InstanceNotified> confirm,
        CancellationToken cancellation) => throw new NotSupportedException();

    public void SendToClones<T>(NodeName node, Incarnation incarnation, T message) where T : class => throw new NotSupportedException();
}
