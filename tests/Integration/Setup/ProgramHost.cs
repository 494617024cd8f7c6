using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Integration.Setup;

/// <summary>A machine that can only run programs.</summary>
internal sealed class ProgramHost(Func<string[], Task<string>> run) : IHost
{
    public TimeProvider Time => TimeProvider.System;

    public HttpMessageInvoker Http => throw new NotSupportedException();

    public Task<string> RunAsync(string[] command, TimeSpan? timeMax, byte[]? input, CancellationToken cancellation) => run(command);

    public string Read(string path) => throw new NotSupportedException();

    public string ReadKernel(string path) => throw new NotSupportedException();

    public bool Exists(string path) => throw new NotSupportedException();

    public DateTimeOffset WrittenAt(string path) => throw new NotSupportedException();

    public long FreeBytes(string directory) => throw new NotSupportedException();

    public void Write(GeneratedFile file) => throw new NotSupportedException();

    public void Move(string from, string to) => throw new NotSupportedException();

    public void Delete(params string[] paths) => throw new NotSupportedException();

    public IDisposable? TryLock(string name, bool isShared = false) => throw new NotSupportedException();

    public Task<object?[][]> QueryAsync(
        string connection, string statement, (string Name, object Value)[] values, CancellationToken cancellation)
        => throw new NotSupportedException();

    public Task<SetupResponse> SendAsync(string server, SetupRequest request, CancellationToken cancellation)
        => throw new NotSupportedException();

    public void Log(LogEvent id, string text) => Console.WriteLine(text);
}
