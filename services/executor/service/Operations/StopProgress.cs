using Quorate.Contracts.V1;

namespace Quorate.Executor.Service.Operations;

/// <summary>The state that a stop in progress shares with the threads that report inventories and receive operations.</summary>
internal sealed class StopProgress(OperateService order, Action changed)
{
    private volatile bool _trustsScripts = order.TrustsScripts;
    private volatile string? _waitReason;

    /// <inheritdoc cref="OperateService.TrustsScripts"/>
    public bool TrustsScripts => _trustsScripts;

    /// <summary>What the verification is waiting for, if this is the operation of that epoch.</summary>
    public string? WaitReasonOf(long epoch) => epoch == order.Epoch ? _waitReason : null;

    public void ReportWait(string reason)
    {
        _waitReason = reason;
        changed();
    }

    /// <summary>Takes an operator's confirmation from a resent operation.</summary>
    public void Update(OperateService resent) => _trustsScripts |= resent.Epoch == order.Epoch && resent.TrustsScripts;
}
