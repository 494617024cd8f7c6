using Quorate.Scheduler.Core;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>A decision that is not yet committed.</summary>
internal sealed record SagaStep(SagaInput Input, ServiceRecord Before, Decision Decision);
