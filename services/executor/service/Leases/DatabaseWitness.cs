using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;

namespace Quorate.Executor.Service.Leases;

/// <summary>The furthest position of the cluster database that this process has seen (rule S14). Thread-safe.</summary>
internal sealed class DatabaseWitness
{
    private readonly Lock _gate = new();
    private ArbiterPoint? _highest;

    public ArbiterPoint? Highest
    {
        get
        {
            lock (_gate)
            {
                return _highest;
            }
        }
    }

    public void Note(ArbiterPoint? told)
    {
        lock (_gate)
        {
            _highest = ArbiterWitness.Further(_highest, told);
        }
    }
}
