using System.Security.Cryptography;
using System.Text;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Quorum.Service.Configuration;

/// <summary>Takes a configuration that a scheduler has put into force: nodes, votes and fence devices count from then on.</summary>
internal sealed class ConfigurationConsumer(
    ReplicaView view, DatabaseOrigin origin, TimeProvider time, ILogger<ConfigurationConsumer> logger) : InboxConsumer<ConfigurationPublished>
{
    public override async Task HandleAsync(ConfigurationPublished message, Delivery delivery, UnitOfWork work, CancellationToken cancellationToken)
    {
        if (!await origin.IsOwnAsync(work, message.DatabaseCreatedAt))
        {
            return;
        }

        bool isWhole = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(message.Text))) == message.Digest;
        if (!isWhole || ClusterConfigurationReader.Read(message.Text, ResourceTypeCatalog.BuiltIn).Configuration is not { Nodes.IsEmpty: false } read)
        {
            logger.ConfigurationUnusable(message.Version, message.Digest);
            return;
        }

        // A scheduler publishes only what it has stored, so any other is from before a restore or a forced start (rule S14).
        ConfigurationStore store = new(work.Connection, work.Transaction);
        if (message.DatabaseCreatedAt != 0 && !await store.IsStoredBySchedulerAsync(message.Digest))
        {
            logger.ConfigurationOfAnotherHistory(message.Version, message.Digest);
            return;
        }

        // Behind the state's row: no membership is written meanwhile by the older one.
        await new LeaseStore(work.Connection, work.Transaction, work.Dialect).ReadStateAsync(forUpdate: true);
        if (await store.OfferAsync(message.Digest, read.Version, message.Text, time.GetUtcNow()))
        {
            work.OnCommitted(view.Kick);
        }
    }
}
