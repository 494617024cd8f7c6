using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The body of <c>POST /api/config</c>. <see cref="ApplyConfiguration"/> describes the fields.</summary>
internal sealed record ConfigurationRequest(
    string? RequestId, string? Text, DateTimeOffset? ExpiresAt = null, decimal? ContractVersion = null, int? BaseVersion = null,
    bool? IsForced = null, bool? AutoVersion = null, int? IfVersion = null, bool? DryRun = null, bool? Strict = null)
{
    /// <summary>The fields that may also be query parameters.</summary>
    public const string Options = "requestId isForced baseVersion autoVersion ifVersion dryRun strict";

    /// <summary>Reads JSON or the file itself; null if the JSON is invalid.</summary>
    public static async Task<ConfigurationRequest?> ReadAsync(HttpRequest http, CancellationToken ct)
    {
        if (!http.HasJsonContentType())
        {
            using MemoryStream content = new();
            await http.Body.CopyToAsync(content, ct);
            return new ConfigurationRequest(null, ConfigurationText.DecodeLeniently(content.ToArray()));
        }
        return await ApiInput.ReadJsonAsync<ConfigurationRequest>(http, ct);
    }

    /// <summary>The command with the options of the body and the query; null if the body is no command.</summary>
    public ApplyConfiguration? ToCommand(QueryOptions query) =>
        Text is null || ExpiresAt is not null || !ApiInput.IsOurVersion(ContractVersion) ? null : new()
        {
            RequestId = query.Text("requestId", RequestId) ?? CommandIntake.NewRequestId(),
            Text = Text,
            BaseVersion = query.Number("baseVersion", BaseVersion),
            IsForced = query.Flag("isForced", IsForced),
            AutoVersion = query.Flag("autoVersion", AutoVersion),
            IfVersion = query.Number("ifVersion", IfVersion),
            DryRun = query.Flag("dryRun", DryRun),
            Strict = query.Flag("strict", Strict),
        };
}
