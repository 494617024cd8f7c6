using System.Security.Cryptography.X509Certificates;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Hosting.Access;

namespace Quorate.Executor.Service;

/// <summary>Fills the runtime's caches that the first heartbeat needs, while the main thread builds the host.</summary>
/// <remarks>
/// After a crash, the services stop unless the next executor renews the lease in time. Nothing waits for these tasks: if one fails,
/// the code that needs its result repeats the work and reports the error.
/// </remarks>
internal static class WarmUp
{
    public static void Begin()
    {
        _ = Task.Run(PrepareSerializers);
        if (Environment.GetEnvironmentVariable("Quorate__QuorumUrls")?.Contains("https:", StringComparison.Ordinal) == true)
        {
            _ = Task.Run(LoadAuthorities);
        }
    }

    /// <summary>In the order of their first use. Their generic code is not precompiled.</summary>
    private static void PrepareSerializers()
    {
        _ = GuardJson.Default.GuardReport;
        _ = ExecutorJson.Default.TakenOperation;
        _ = GuardJson.Default.GuardRequest;
        _ = ReplicaClient.Json.GetTypeInfo<NodeHeartbeat>();
        _ = ReplicaClient.Json.GetTypeInfo<HeartbeatAnswer>();
    }

    /// <summary>The first TLS handshake would otherwise parse all certificate authorities of the system.</summary>
    private static void LoadAuthorities()
    {
        using X509Store store = new(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        foreach (X509Certificate2 authority in store.Certificates)
        {
            authority.Dispose();
        }
    }
}
