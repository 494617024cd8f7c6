using Quorate.Cli.Api;
using Quorate.Cli.Editing;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Cli.Config;

/// <summary>The queries with which <c>quorate config apply</c> lists the differences.</summary>
internal sealed class ApplyRequests(ClusterApi api, CancellationToken cancellation)
{
    /// <summary>The active configuration, and what the new text would do to its services.</summary>
    public async Task<Baseline> SimulateAsync(string text)
    {
        ConfigurationView active = await GetAsync(version: null);
        return new Baseline(active, (await api.SimulateAsync(new SimulationRequest { Configuration = text }, cancellation)).View);
    }

    public async Task<ConfigurationPreview> PreviewAsync(string text) =>
        await PreviewRequest.SendAsync(api, text, (await GetAsync(version: null)).Version, cancellation);

    /// <summary>The differences from the version that was replaced. The simulation is void if another change came first.</summary>
    public async Task<ApplyReport.Comparison?> CompareAsync(Baseline baseline, int? oldVersion, ClusterConfiguration after)
    {
        bool isCurrent = oldVersion == baseline.Active.Version;
        ConfigurationView old = isCurrent ? baseline.Active : await GetAsync(oldVersion);
        return ClusterConfigurationReader.Read(old.Text ?? "", ResourceTypeCatalog.BuiltIn).Configuration is { } before
            ? new(before, after, isCurrent ? baseline.Simulation?.Services : null)
            : null;
    }

    private async Task<ConfigurationView> GetAsync(int? version) => await api.GetConfigurationAsync(version, cancellation)
        ?? throw new NoAnswerException("the scheduler returned no configuration; check QUORATE_API");

    /// <summary>The cluster before the change. The simulation is null if the text has errors, or no membership is known.</summary>
    internal sealed record Baseline(ConfigurationView Active, SimulationView? Simulation);
}
