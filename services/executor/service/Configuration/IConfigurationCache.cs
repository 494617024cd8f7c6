using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Configuration;

internal interface IConfigurationCache
{
    /// <summary>What this node holds already; null when it would have to ask.</summary>
    ConfigurationResult? Find(string digest);

    /// <summary>The configuration that this node heard of last; where it never heard of any, that of the file to begin with. Null for none.</summary>
    /// <param name="first">That file; it may be missing.</param>
    ClusterConfiguration? FindLast(string first);

    /// <summary>Finds a configuration, asking for it where this node does not hold it.</summary>
    /// <param name="digest">64 lower-case hexadecimal digits.</param>
    /// <param name="ask">Sends <see cref="RequestConfiguration"/>; called at once and then every second.</param>
    /// <returns>Null when nobody answered in time.</returns>
    Task<ConfigurationResult?> GetAsync(string digest, Action ask, CancellationToken cancellation);

    /// <summary>Takes a text from the bus. One that does not match its digest is reported and dropped.</summary>
    void Take(ConfigurationPublished published);
}
