using System.Net;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Cli.Config;

/// <summary>The requests of <c>quorate config apply</c>.</summary>
internal sealed class ApplyRequests(ClusterApi api, CancellationToken cancellation)
{
    private const string TooOld = "a scheduler before 0.3.0 responded, which does not support --auto-version, --if-version, --dry-run, "
        + "--strict and --wait; nothing was applied. Upgrade the schedulers";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>The active configuration, and what the new text would do to its services.</summary>
    public async Task<Baseline> SimulateAsync(string text)
    {
        ConfigurationView active = await GetAsync(version: null);
        return new Baseline(active, (await api.SimulateAsync(new SimulationRequest { Configuration = text }, cancellation)).View);
    }

    /// <summary>Uses a route that older schedulers lack, because they would ignore its options and apply the file.</summary>
    public async Task<CommandReply> ApplyAsync(ApplyConfiguration command, bool needsRollout)
    {
        byte[] request = JsonSerializer.SerializeToUtf8Bytes(command, ApiJson.Default.ApplyConfiguration);
        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Post, "api/config/apply", request, Timeout, cancellation);
        string body = await response.Content.ReadAsStringAsync(cancellation);
        bool hasOptions = needsRollout || command is not { AutoVersion: null, IfVersion: null, DryRun: null, Strict: null };
        return response.StatusCode switch
        {
            HttpStatusCode.OK or HttpStatusCode.Conflict => ClusterApi.Read(body, ApiJson.Default.CommandReply, response),
            HttpStatusCode.BadRequest or HttpStatusCode.RequestEntityTooLarge => Refusal(ClusterApi.Excerpt(ClusterApi.Said(body))),
            HttpStatusCode.NotFound => hasOptions ? Refusal(TooOld) : await ApplyOnOlderSchedulerAsync(command),
            _ => throw ClusterApi.Unexpected(response, body),
        };
    }

    /// <summary>The differences from the version that was replaced. The simulation is void if another change came first.</summary>
    public async Task<ApplyReport.Comparison?> CompareAsync(Baseline baseline, int? oldVersion, ClusterConfiguration after)
    {
        bool isCurrent = oldVersion == baseline.Active.Version;
        ConfigurationView old = isCurrent ? baseline.Active : await GetAsync(oldVersion);
        return ClusterConfigurationReader.Read(old.Text ?? "", ResourceTypeCatalog.BuiltIn).Configuration is { } before
            ? new(before, after, isCurrent ? baseline.Simulation?.Services : null)
            : null;
    }

    private static CommandReply Refusal(string reason) => new() { Code = (int)ResultCode.Invalid, Reasons = [reason] };

    /// <summary>Its response has no versions, but the history shows which one the request made.</summary>
    private async Task<CommandReply> ApplyOnOlderSchedulerAsync(ApplyConfiguration command)
    {
        CommandReply reply = await api.ApplyConfigurationAsync(command, cancellation);
        if (reply is not { Result: ResultCode.Success, Changed: null })
        {
            return reply;
        }

        IReadOnlyList<ConfigurationView> history = await api.GetConfigurationsAsync(cancellation);
        int? made = history.FirstOrDefault(version => version.RequestId == command.RequestId)?.Version;
        int? old = history.FirstOrDefault(version => made is null || version.Version < made)?.Version;
        return reply with { Changed = made is not null, Version = made ?? old, OldVersion = old };
    }

    private async Task<ConfigurationView> GetAsync(int? version) => await api.GetConfigurationAsync(version, cancellation)
        ?? throw new NoAnswerException("the scheduler returned no configuration; check QUORATE_API");

    /// <summary>The cluster before the change. The simulation is null if the text has errors, or no membership is known.</summary>
    internal sealed record Baseline(ConfigurationView Active, SimulationView? Simulation);
}
