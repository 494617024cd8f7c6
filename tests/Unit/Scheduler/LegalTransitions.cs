using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Checks every decision of the core's tests against the state machine, which would park the service otherwise.</summary>
internal static class LegalTransitions
{
    private static readonly ServiceStateMachine Machine = new();

    public static void Require(ServiceState from, Decision decision)
    {
        foreach (ServiceState to in decision.Through.Select(passed => passed.State).Append(decision.Next.State))
        {
            Assert.True(from == to || Machine.StatesAfter(from).Contains(to), $"illegal transition {from} -> {to}: {decision.Reason}");
            from = to;
        }
    }
}
