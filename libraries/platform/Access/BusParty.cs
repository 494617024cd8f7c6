namespace Quorate.Hosting.Access;

/// <summary>Who has a user of its own at the broker.</summary>
public enum BusParty
{
    /// <summary>All replicas of the quorum service.</summary>
    Quorum,

    /// <summary>All schedulers.</summary>
    Scheduler,

    /// <summary>An executor. Its user, one for each node or one for all of them, also serves <see cref="Rmtab"/>.</summary>
    Executor,

    /// <summary>The keepers of NFS state. Those of 0.5.0 share a user, which has no permissions after the upgrade.</summary>
    Rmtab,

    /// <summary>A person or program that may give commands.</summary>
    Operator,

    /// <summary>A person or program that may look.</summary>
    Observer,

    /// <summary>An observer that may also send commands with an API token, which decides what is permitted.</summary>
    Responder,
}
