using System.Collections.Immutable;
using Quorate.Quorum.Service.Fencing;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>The file in which a quorum replica notes what it has switched off.</summary>
internal sealed class PowerDebtDisk : IPowerDebtFile
{
    private ImmutableList<PowerDebt> _stored = [];

    public ImmutableList<PowerDebt> Read() => _stored;

    public Task WriteAsync(Func<ImmutableList<PowerDebt>> newest)
    {
        _stored = newest();
        return Task.CompletedTask;
    }
}
