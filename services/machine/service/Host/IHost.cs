using Quorate.Machine.Core;

namespace Quorate.Machine.Service.Host;

/// <summary>The operating system and the network of one machine. Units and accounts are managed through its programs.</summary>
internal interface IHost
{
    TimeProvider Time { get; }

    /// <summary>Trusts only this founding of the cluster, and shows this machine's certificate. It has no timeout.</summary>
    HttpMessageInvoker Http { get; }

    /// <summary>Empty if the file is missing.</summary>
    string Read(string path);

    /// <summary>Reads a file of <see cref="MachineJson"/>. The result may be shared, and must not be changed.</summary>
    T? Parse<T>(string path) where T : class => MachineJson.Read<T>(Read(path));

    /// <summary>The first line of a file in /proc or /sys; empty if the kernel lacks it.</summary>
    string ReadKernel(string path);

    bool Exists(string path);

    DateTimeOffset WrittenAt(string path);

    long FreeBytes(string directory);

    /// <summary>Atomic and durable. It does not change the owner.</summary>
    void Write(GeneratedFile file);

    void Move(string from, string to);

    /// <summary>Deletes files or whole directories, if they exist.</summary>
    void Delete(params string[] paths);

    /// <summary>Takes a lock that ends with the result or with the process; null if it is taken.</summary>
    IDisposable? TryLock(string name, bool isShared = false);

    /// <inheritdoc cref="SystemProgram.RunAsync"/>
    Task<string> RunAsync(string[] command, TimeSpan? timeMax, byte[]? input, CancellationToken cancellation);

    Task<object?[][]> QueryAsync(string connection, string statement, (string Name, object Value)[] values, CancellationToken cancellation);

    Task<SetupResponse> SendAsync(string server, SetupRequest request, CancellationToken cancellation);

    void Log(LogEvent id, string text);
}

/// <summary>The event ids of the machine service. Those from <see cref="Warning"/> on are warnings.</summary>
internal enum LogEvent
{
    Progress = 1700,
    Recovered,
    ActiveBroker,
    Warning = 1710,
    Problem,
    Repair,
    Pair,
    StartAlone,
    Excluded,
}
