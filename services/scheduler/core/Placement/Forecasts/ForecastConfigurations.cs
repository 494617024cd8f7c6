using Quorate.Model.Configuration;
using Quorate.Model.Deltas;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>The configurations that the services of one forecast run by. Each pair is compared once.</summary>
internal sealed class ForecastConfigurations(IEnumerable<ClusterConfiguration> known)
{
    private readonly Dictionary<string, ClusterConfiguration> _byDigest =
        known.DistinctBy(configuration => configuration.Digest).ToDictionary(configuration => configuration.Digest);

    private readonly Dictionary<(string, string), ConfigurationDelta> _deltas = [];

    public ClusterConfiguration? Find(string? digest) => digest is null ? null : _byDigest.GetValueOrDefault(digest);

    public ConfigurationDelta Between(ClusterConfiguration before, ClusterConfiguration after) =>
        _deltas.TryGetValue((before.Digest, after.Digest), out ConfigurationDelta? delta)
            ? delta
            : _deltas[(before.Digest, after.Digest)] = ConfigurationDelta.Between(before, after);
}
