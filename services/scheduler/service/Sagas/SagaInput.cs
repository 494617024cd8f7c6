using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>An event or a plan for the core to decide on. <paramref name="Cause"/> describes it in the history.</summary>
internal sealed record SagaInput(string Cause, ServiceEvent? Event, ServicePlan? Plan = null)
{
    public static SagaInput Of(ServicePlan plan) => new($"plan: {plan.Action}", null, plan);
}
