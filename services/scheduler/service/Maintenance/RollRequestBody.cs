namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>The body of <c>POST /api/roll</c>. <see cref="Contracts.V1.StartRoll"/> describes the fields.</summary>
internal sealed record RollRequestBody(
    string? RequestId = null, string? Command = null, bool? Reboots = null, IReadOnlyList<string?>? Nodes = null,
    int? TimeLimitSeconds = null, bool? IsForced = null, DateTimeOffset? ExpiresAt = null, decimal? ContractVersion = null);
