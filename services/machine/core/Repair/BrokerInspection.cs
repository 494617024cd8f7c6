namespace Quorate.Machine.Core.Repair;

/// <summary>The cluster as this server's broker sees it. Reading it starts rabbitmqctl, which takes seconds.</summary>
/// <param name="Members">The number of brokers in its cluster.</param>
/// <param name="Running">The number of those that share its metadata now.</param>
/// <param name="HasAlarm">This broker has a memory or disk alarm.</param>
/// <param name="Queues">The replicated queues in Quorate's virtual host.</param>
internal sealed record BrokerInspection(int Members, int Running, bool HasAlarm, BrokerInspection.Queue[] Queues)
{
    public const string ProbeQueue = "probe.repair";

    /// <param name="Name">The queue's name.</param>
    /// <param name="IsMember">This broker should have a replica.</param>
    /// <param name="Runs">That replica runs.</param>
    /// <param name="HasLeader">The queue accepts messages.</param>
    internal sealed record Queue(string Name, bool IsMember, bool Runs, bool HasLeader)
    {
        /// <summary>Recovery needs it, and it outlives its consumers.</summary>
        public bool IsShared => Name.EndsWith(".v1", StringComparison.Ordinal) && Name.Split('.')[0] is "scheduler" or "quorum"
            || Name == ProbeQueue;

        /// <summary>One of Quorate's processes declares it again when it is missing, and its messages are sent again.</summary>
        public bool IsTemporary => !IsShared && Name.Split('.')[0] is "scheduler" or "quorum" or "executor" or "rmtab" or "probe"
            && !Name.Contains('_');
    }
}
