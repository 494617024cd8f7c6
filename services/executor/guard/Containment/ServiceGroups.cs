using Quorate.Contracts;

namespace Quorate.Executor.Guard.Containment;

/// <summary>
/// The process group of each service. Processes cannot leave their group, so a rename exchanges the groups of the two names, and no two
/// services ever have the same. Nothing is stored: a new guard begins by killing all groups.
/// </summary>
internal sealed class ServiceGroups
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ServiceName, ContainedGroup> _exchanged = [];

    public ContainedGroup Of(ServiceName service)
    {
        lock (_gate)
        {
            return _exchanged.TryGetValue(service, out ContainedGroup group) ? group : ContainedGroup.Of(service);
        }
    }

    public void Exchange(ServiceName one, ServiceName other)
    {
        lock (_gate)
        {
            (_exchanged[one], _exchanged[other]) = (Of(other), Of(one));
        }
    }
}
