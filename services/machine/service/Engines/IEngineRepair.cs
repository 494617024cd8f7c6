using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Engines;

/// <summary>The checks and repairs that are particular to one engine.</summary>
internal interface IEngineRepair : IAsyncDisposable
{
    EngineUnit Unit { get; }

    /// <summary>Checks this server's instance.</summary>
    /// <param name="mayChange">False while a command restarts engines, or if the unit was stopped by hand.</param>
    Task<Diagnosis> DiagnoseAsync(bool mayChange);

    /// <summary>See <see cref="Remedy.Rebuild"/>. An interrupted rebuild is diagnosed like any other fault.</summary>
    Task RebuildAsync();

    /// <summary>True if the instance on a server works.</summary>
    Task<bool> WorksAsync(string server);

    ValueTask IAsyncDisposable.DisposeAsync() => ValueTask.CompletedTask;
}
