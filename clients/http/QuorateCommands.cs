using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Client;

/// <summary>
/// The commands. Each waits for its result and returns it if it is a success. Otherwise it throws <see cref="CommandFailedException"/>,
/// <see cref="OutcomeUnknownException"/> or <see cref="AccessDeniedException"/>.
/// </summary>
public static class QuorateCommands
{
    /// <summary>Starts a service on <paramref name="node"/>, or on the best node.</summary>
    public static Task<CommandResult> EnableAsync(
        this QuorateClient client, string service, string? node = null, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new EnableService { RequestId = IdOf(options), Service = Names.Service(service), Node = Names.OptionalNode(node) },
            options?.Timeout, cancellationToken);

    /// <summary>Stops a service and keeps it stopped until it is enabled.</summary>
    public static Task<CommandResult> DisableAsync(
        this QuorateClient client, string service, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new DisableService { RequestId = IdOf(options), Service = Names.Service(service) },
            options?.Timeout, cancellationToken);

    /// <summary>Stops a service until it is enabled or, without <paramref name="hold"/>, until a node joins or leaves.</summary>
    public static Task<CommandResult> StopAsync(
        this QuorateClient client, string service, bool hold = false, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new StopService { RequestId = IdOf(options), Service = Names.Service(service), Hold = hold },
            options?.Timeout, cancellationToken);

    /// <summary>Restarts a service on its owner.</summary>
    public static Task<CommandResult> RestartAsync(
        this QuorateClient client, string service, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new RestartService { RequestId = IdOf(options), Service = Names.Service(service) },
            options?.Timeout, cancellationToken);

    /// <summary>Restarts the instances of a clone, such as <c>clone:db</c>, one at a time.</summary>
    public static Task<CommandResult> RestartRollingAsync(
        this QuorateClient client, string clone, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new RestartService { RequestId = IdOf(options), Service = Names.Service(clone), IsRolling = true },
            options?.Timeout, cancellationToken);

    /// <summary>Restarts one resource, given as <c>type:name</c> or by a unique name, and those that depend on it.</summary>
    public static Task<CommandResult> RestartResourceAsync(
        this QuorateClient client, string service, string resource, CommandOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(resource);
        return client.ExecuteAsync(
            new RestartService { RequestId = IdOf(options), Service = Names.Service(service), Resource = resource },
            options?.Timeout, cancellationToken);
    }

    /// <summary>
    /// Keeps a service off <paramref name="node"/> for <paramref name="duration"/>, rounded up to seconds, or until it is unbanned. If it
    /// runs there, it moves.
    /// </summary>
    public static Task<CommandResult> BanAsync(
        this QuorateClient client, string service, string node, TimeSpan? duration = null, CommandOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        int? seconds = duration?.TotalSeconds switch
        {
            null => null,
            > 0 and <= int.MaxValue and double total => (int)Math.Ceiling(total),
            _ => throw new ArgumentOutOfRangeException(nameof(duration), duration, "a ban lasts from a second to 68 years"),
        };
        return client.ExecuteAsync(
            new BanService { RequestId = IdOf(options), Service = Names.Service(service), Node = Names.Node(node), Seconds = seconds },
            options?.Timeout, cancellationToken);
    }

    /// <summary>Lets a service run on <paramref name="node"/> again.</summary>
    public static Task<CommandResult> UnbanAsync(
        this QuorateClient client, string service, string node, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new UnbanService { RequestId = IdOf(options), Service = Names.Service(service), Node = Names.Node(node) },
            options?.Timeout, cancellationToken);

    /// <summary>
    /// Moves a service to <paramref name="node"/>, or to the best other node. A start on a third node is a success too, so check
    /// <see cref="CommandResult.Owner"/>.
    /// </summary>
    public static Task<CommandResult> RelocateAsync(
        this QuorateClient client, string service, string? node = null, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new RelocateService { RequestId = IdOf(options), Service = Names.Service(service), Node = Names.OptionalNode(node) },
            options?.Timeout, cancellationToken);

    /// <summary>Live-migrates a guest to <paramref name="node"/>.</summary>
    public static Task<CommandResult> MigrateAsync(
        this QuorateClient client, string service, string node, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new MigrateService { RequestId = IdOf(options), Service = Names.Service(service), Node = Names.Node(node) },
            options?.Timeout, cancellationToken);

    /// <summary>Leaves a service as it is: no status checks, recovery or moves until it is unfrozen.</summary>
    public static Task<CommandResult> FreezeAsync(
        this QuorateClient client, string service, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new FreezeService { RequestId = IdOf(options), Service = Names.Service(service) },
            options?.Timeout, cancellationToken);

    /// <summary>Manages a frozen service again.</summary>
    public static Task<CommandResult> UnfreezeAsync(
        this QuorateClient client, string service, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new UnfreezeService { RequestId = IdOf(options), Service = Names.Service(service) },
            options?.Timeout, cancellationToken);

    /// <summary>Starts the failed non-critical resources of a running service again.</summary>
    public static Task<CommandResult> ConvalesceAsync(
        this QuorateClient client, string service, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new ConvalesceService { RequestId = IdOf(options), Service = Names.Service(service) },
            options?.Timeout, cancellationToken);

    /// <summary>
    /// Confirms that a service with an unverified stop is not running on <paramref name="node"/>. Check first: if it is still running,
    /// shared data can be corrupted.
    /// </summary>
    public static Task<CommandResult> ConfirmStoppedAsync(
        this QuorateClient client, string service, string node, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new ConfirmServiceStopped { RequestId = IdOf(options), Service = Names.Service(service), Node = Names.Node(node) },
            options?.Timeout, cancellationToken);

    /// <summary>Manages a quarantined service again.</summary>
    public static Task<CommandResult> UnparkAsync(
        this QuorateClient client, string service, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new UnparkService { RequestId = IdOf(options), Service = Names.Service(service) },
            options?.Timeout, cancellationToken);

    /// <summary>
    /// Marks a node as drained; its services then move away. With <paramref name="allowsRestart"/>, a guest whose migration fails is
    /// restarted on another node.
    /// </summary>
    public static Task<CommandResult> DrainAsync(
        this QuorateClient client, string node, bool allowsRestart = false, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new DrainNode { RequestId = IdOf(options), Node = Names.Node(node), AllowsRestart = allowsRestart },
            options?.Timeout, cancellationToken);

    /// <summary>Starts a roll over all nodes; success means that it has begun. The command, if any, runs as root on each node.</summary>
    public static Task<CommandResult> StartRollAsync(
        this QuorateClient client, string? command, bool reboots, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new StartRoll { RequestId = IdOf(options), Command = command, Reboots = reboots }, options?.Timeout, cancellationToken);

    /// <summary>Continues a paused roll.</summary>
    public static Task<CommandResult> ResumeRollAsync(
        this QuorateClient client, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(new ResumeRoll { RequestId = IdOf(options) }, options?.Timeout, cancellationToken);

    /// <summary>Ends a roll. Its current node stays drained.</summary>
    public static Task<CommandResult> CancelRollAsync(
        this QuorateClient client, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(new CancelRoll { RequestId = IdOf(options) }, options?.Timeout, cancellationToken);

    /// <summary>Lets a drained node run services again.</summary>
    public static Task<CommandResult> UndrainAsync(
        this QuorateClient client, string node, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(new UndrainNode { RequestId = IdOf(options), Node = Names.Node(node) }, options?.Timeout, cancellationToken);

    /// <summary>
    /// Fences a node; success means that fencing has begun. Pass the incarnation from the node's status, so that a delayed command cannot
    /// hit the node after a reboot.
    /// </summary>
    public static Task<CommandResult> FenceAsync(
        this QuorateClient client, string node, Incarnation? incarnation = null, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new FenceNode { RequestId = IdOf(options), Node = Names.Node(node), Incarnation = incarnation },
            options?.Timeout, cancellationToken);

    /// <summary>
    /// Confirms that the lost incarnation of a node is powered off. Check first: if it is still running, shared data can be corrupted.
    /// </summary>
    public static Task<CommandResult> AcknowledgeFenceAsync(
        this QuorateClient client, string node, Incarnation incarnation, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(
            new AcknowledgeFence { RequestId = IdOf(options), Node = Names.Node(node), Incarnation = incarnation },
            options?.Timeout, cancellationToken);

    /// <summary>Turns maintenance mode on or off.</summary>
    public static Task<CommandResult> SetMaintenanceAsync(
        this QuorateClient client, bool isOn, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(new SetMaintenance { RequestId = IdOf(options), IsOn = isOn }, options?.Timeout, cancellationToken);

    /// <summary>Locks the cluster, so that no service starts.</summary>
    public static Task<CommandResult> LockAsync(
        this QuorateClient client, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(new LockServices { RequestId = IdOf(options) }, options?.Timeout, cancellationToken);

    /// <summary>Unlocks the cluster.</summary>
    public static Task<CommandResult> UnlockAsync(
        this QuorateClient client, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(new UnlockServices { RequestId = IdOf(options) }, options?.Timeout, cancellationToken);

    /// <summary>
    /// Accepts a database that lost committed data; <paramref name="era"/> is from <c>quorate arbiter status</c>. The loss is permanent.
    /// </summary>
    public static Task<CommandResult> AcceptArbiterAsync(
        this QuorateClient client, int era, CommandOptions? options = null, CancellationToken cancellationToken = default) =>
        client.ExecuteAsync(new AcceptArbiter { RequestId = IdOf(options), Era = era }, options?.Timeout, cancellationToken);

    /// <summary>Validates a <c>cluster.conf</c> and activates it. The services follow after the result is returned.</summary>
    public static Task<CommandResult> ApplyConfigurationAsync(
        this QuorateClient client, string text, ApplyOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text);
        ApplyConfiguration command = new()
        {
            RequestId = IdOf(options),
            Text = text,
            AutoVersion = IfSet(options?.AutoVersion),
            IfVersion = options?.IfVersion,
            DryRun = IfSet(options?.DryRun),
            Strict = IfSet(options?.Strict),
            IsForced = IfSet(options?.IsForced),
        };
        return client.ExecuteAsync(command, options?.Timeout, cancellationToken);
    }

    /// <summary>A false option is left out of the message.</summary>
    private static bool? IfSet(bool? option) => option == true ? true : null;

    private static string IdOf(CommandOptions? options) => options?.RequestId ?? Guid.NewGuid().ToString("N");
}
