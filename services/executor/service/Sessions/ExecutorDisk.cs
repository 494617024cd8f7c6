using Quorate.Contracts;
using Quorate.Executor.Service.Health;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Service.Sessions;

/// <summary>The executor's state directory.</summary>
internal interface IExecutorDisk
{
    IOperationFiles OpenOperations(Incarnation incarnation);

    IFailsafeFile OpenFailsafe(Incarnation incarnation);

    /// <inheritdoc cref="SharedFile.Update"/>
    void UpdateShared(string path, Func<string?, string?> change);

    /// <summary>Reports failures of this directory and the guard's, until cancelled.</summary>
    Task WatchAsync(NodeHealth health, string guardDirectory, CancellationToken cancellation);
}

internal sealed class ExecutorDisk(string directory, ILogger logger) : IExecutorDisk
{
    public IOperationFiles OpenOperations(Incarnation incarnation) =>
        new OperationFiles(Path.Combine(directory, "operations"), incarnation, logger);

    public IFailsafeFile OpenFailsafe(Incarnation incarnation) => new FailsafeFile(directory, incarnation, logger);

    public void UpdateShared(string path, Func<string?, string?> change) => SharedFile.Update(path, change);

    public Task WatchAsync(NodeHealth health, string guardDirectory, CancellationToken cancellation) =>
        new StateDiskCheck(health, [.. new[] { directory, guardDirectory }.Distinct()]).RunAsync(cancellation);
}
