using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Maintenance;

/// <summary>Answers the commands that switched maintenance, once the rows say that the nodes have followed. Any replica may; one does.</summary>
internal sealed class MaintenanceAnswers(
    IQuorumStore store, ActiveConfiguration configuration, TimeProvider time, ILogger<MaintenanceAnswers> logger)
{
    /// <summary>Looks at every request that waits.</summary>
    public Task AnswerAsync(IReadOnlyList<MaintenanceRequest> open, CancellationToken cancellationToken) => open.Count == 0
        ? Task.CompletedTask
        : store.RunAsync(
            async work =>
            {
                Core.ArbiterState arbiter = (await work.Leases.ReadStateAsync()).State;
                IReadOnlyList<Core.LeaseRow> rows = await work.Leases.ReadCurrentAsync();
                foreach (MaintenanceRequest request in open)
                {
                    if (MaintenanceProgress.Find(request, configuration.Current, rows, arbiter, time.GetUtcNow()) is { } answer)
                    {
                        await AnswerAsync(work, request, answer);
                    }
                }
            },
            cancellationToken);

    private async Task AnswerAsync(IQuorumTransaction work, MaintenanceRequest request, MaintenanceAnswer answer)
    {
        CommandAnswered answered = CommandAnswers.Of(request.RequestId, answer.Result, answer.Reasons) with
        {
            Command = request.IsOn ? OrderName.MaintenanceOn : OrderName.MaintenanceOff,
            Author = request.Author,
            IsRefused = false, // it was switched, and not all nodes followed
        };
        if (await work.AnswerMaintenanceAsync(answered))
        {
            await work.PublishAsync(answered, CommandAnswers.ClusterKey);
            work.OnCommitted(() => logger.MaintenanceAnswered(request.RequestId, answer.Result.ToString(), string.Join("; ", answer.Reasons)));
        }
    }
}
