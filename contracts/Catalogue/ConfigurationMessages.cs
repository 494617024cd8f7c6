using System.Collections.Immutable;
using static Quorate.Contracts.Catalogue.MessageComponent;
using static Quorate.Contracts.Catalogue.MessageSeverity;

namespace Quorate.Contracts.Catalogue;

/// <summary>1000 to 1099: what can be wrong with a <c>cluster.conf</c>. <c>quorate validate</c> writes these numbers as <c>Q1001</c>.</summary>
internal static class ConfigurationMessages
{
    public static ImmutableArray<MessageDefinition> All { get; } =
    [
        new(CatalogueMessage.ConfigurationNotWellFormed, Error, Configuration,
            "not well-formed XML, nothing was read: <error>", ["Error"],
            "The file is not well-formed XML and was not loaded. The error gives the position.",
            "Correct the syntax at that position, often a missing end tag or quotation mark, and run `quorate validate` again."),

        new(CatalogueMessage.ConfigurationNotACluster, Error, Configuration,
            "the root element is <element>, not cluster; this is not a cluster configuration", ["Element"],
            "The file is well-formed XML, but its root element is not cluster.",
            "Check that you named the right file."),

        new(CatalogueMessage.ClusterNameMissing, Warning, Configuration,
            "the cluster has no name", [],
            "The cluster element has no name attribute, so messages and status output cannot identify the cluster.",
            "Set a name that is unique among your clusters."),

        new(CatalogueMessage.ConfigurationVersionMissing, Warning, Configuration,
            "the configuration has no config_version", [],
            "Without a version the cluster cannot tell an old copy of the file from a new one.",
            "Give cluster a config_version of 1 or more and raise it with every change."),

        new(CatalogueMessage.NodesMissing, Warning, Configuration,
            "the cluster has no nodes", [],
            "The file has no clusternode element, so quorum cannot form and no service can run.",
            "Add a clusternode to clusternodes for each machine."),

        new(CatalogueMessage.NodeNameMissing, Error, Configuration,
            "a node has no name; it was skipped", [],
            "A clusternode or failoverdomainnode without a name cannot be matched with any machine.",
            "Add the name attribute. In a failover domain, it must match a clusternode."),

        new(CatalogueMessage.NodeTwice, Error, Configuration,
            "node <name> is defined twice; the first is used", ["Node"],
            "Two clusternode elements have the same name. The second is ignored.",
            "Remove or rename one of them, and check the votes and fence devices of the other."),

        new(CatalogueMessage.NodeIdTwice, Error, Configuration,
            "nodes <name> and <name> both have nodeid <integer>", ["First", "Second", "NodeId"],
            "Node ids must be unique. The second node's id is ignored.",
            "Give each node a unique nodeid. Do not reuse the id of a removed node."),

        new(CatalogueMessage.NodeIdMissing, Warning, Configuration,
            "node <name> has no nodeid", ["Node"],
            "The node works, but messages that use node ids cannot identify it.",
            "Give each node a unique nodeid of 1 or more."),

        new(CatalogueMessage.NumberInvalid, Warning, Configuration,
            "<element>: <attribute> is not a valid number or duration", ["Element", "Attribute"],
            "The value is malformed or out of range. The warning says which value is used instead.",
            "Use a whole number or, for a duration, a value such as 30, 90s or 1h30m."),

        new(CatalogueMessage.BooleanInvalid, Warning, Configuration,
            "<element>: <attribute> is neither yes nor no", ["Element", "Attribute"],
            "The valid values are 1, yes, true, on, 0, no, false and off.",
            "Use 1 for yes or 0 for no."),

        new(CatalogueMessage.ExpectedVotesTooFew, Error, Configuration,
            "expected_votes is less than the votes of the nodes", [],
            "Too low a value could give both sides of a partition quorum (split-brain), so the sum of the votes is used instead.",
            "Remove expected_votes or set it to the sum of all votes."),

        new(CatalogueMessage.ExpectedVotesTooMany, Warning, Configuration,
            "expected_votes is more than the votes of the nodes", [],
            "Quorum is calculated from expected_votes, so it needs more nodes than necessary or cannot form at all.",
            "Remove expected_votes or set it to the sum of all votes."),

        new(CatalogueMessage.TwoNodeIgnored, Warning, Configuration,
            "two_node needs exactly two nodes; it is ignored", [],
            "The two_node mode gives a single node quorum, which is allowed only in a cluster of two nodes.",
            "Remove two_node, or configure exactly two nodes."),

        new(CatalogueMessage.QuorumDiskIgnored, Warning, Configuration,
            "the quorum disk is not used", [],
            "The database replaces the disk as the tie-breaker. The votes and heuristics of quorumd apply; the device is never opened.",
            "No action is needed. To silence the warning, remove the label and device attributes and keep the quorumd element."),

        new(CatalogueMessage.TwoNodesNeedEachOther, Warning, Configuration,
            "neither of the two nodes has quorum alone", [],
            "Half of the votes is not a majority, so the loss of either node stops all services.",
            "Set two_node and expected_votes to 1, or add a third node."),

        new(CatalogueMessage.SectionTwice, Error, Configuration,
            "a second <element> was skipped", ["Element"],
            "The section may appear only once. Only the first is read.",
            "Merge the second section into the first."),

        new(CatalogueMessage.LeaseTimeOutOfRange, Warning, Configuration,
            "the lease time is out of range", [],
            "No quorum replica starts with this value unless a setting overrides it. This is an error unless the value is already active.",
            "Set token to between 200 and 600000 milliseconds."),

        new(CatalogueMessage.FenceDeviceUnknown, Error, Configuration,
            "node <name> uses fence device <name>, which is not defined", ["Node", "Device"],
            "The method names a device that is not defined in fencedevices, so this method cannot fence the node.",
            "Define the device or correct its name."),

        new(CatalogueMessage.FenceDeviceMissing, Warning, Configuration,
            "no usable fence device for <nodes>", ["Nodes"],
            "Failover from such a node waits for self-fencing or an operator's confirmation. A paused machine cannot be fenced.",
            "Add a fence device and a method for each node if the machines have one."),

        new(CatalogueMessage.FenceDeviceTwice, Warning, Configuration,
            "fence device <name> is defined twice; the first is used", ["Device"],
            "Two fencedevice elements have the same name. The second is ignored.",
            "Rename or remove one of them."),

        new(CatalogueMessage.FenceAgentInvalid, Warning, Configuration,
            "node <name> uses fence device <name>, whose agent cannot be used", ["Node", "Device"],
            "The device's agent attribute is missing or is a path, so the method cannot fence the node.",
            "Name an installed fence agent, such as fence_ipmilan; the package fence-agents has them."),

        new(CatalogueMessage.LeaseLossPolicyUnknown, Warning, Configuration,
            "node <name>: unknown on_lease_loss value; stop is used", ["Node"],
            "The value of on_lease_loss must be stop or keep.",
            "Omit the attribute to stop services on lease loss. Use keep, which needs a fence device, to leave them running."),

        new(CatalogueMessage.KeepWithoutFenceDevice, Error, Configuration,
            "node <name>: on_lease_loss=keep requires a usable fence device; stop is used", ["Node"],
            "A node with on_lease_loss=keep does not self-fence, so its services cannot fail over without a fence device.",
            "Give the node a fence device, or remove on_lease_loss."),

        new(CatalogueMessage.DomainNameMissing, Error, Configuration,
            "a failover domain has no name; it was skipped", [],
            "No service can refer to a domain without a name.",
            "Add the attribute name, or remove the domain."),

        new(CatalogueMessage.DomainNodeUnknown, Warning, Configuration,
            "domain <domain> names <name>, which is not a node of this cluster", ["Domain", "Node"],
            "The entry matches no clusternode, so it has no effect.",
            "Correct the name or remove the entry."),

        new(CatalogueMessage.DomainEmpty, Warning, Configuration,
            "domain <domain> has no node", ["Domain"],
            "Services in an empty domain run anywhere, or nowhere if it is restricted.",
            "Add a failoverdomainnode for each member."),

        new(CatalogueMessage.DomainPriorityInvalid, Warning, Configuration,
            "node <name> of an ordered domain has no priority from 1 to 100; it ranks last", ["Node"],
            "The priority is missing or out of range, so the node is the least preferred in the domain.",
            "Give each node of an ordered domain a priority, 1 for the most preferred."),

        new(CatalogueMessage.AttributeMissing, Error, Configuration,
            "<element> needs the attribute <attribute>; it was skipped", ["Element", "Attribute"],
            "A required attribute is missing, so the resource and its children were skipped.",
            "Add the attribute; see `quorate agents describe TYPE`."),

        new(CatalogueMessage.ResourceCollision, Error, Configuration,
            "<element>: another one already has <attribute>; this one was skipped", ["Element", "Attribute"],
            "The attribute must be unique, but an earlier resource of this type has the same value.",
            "Give it another value, or refer to the earlier one with ref."),

        new(CatalogueMessage.ReferenceUnresolved, Error, Configuration,
            "<element> refers to nothing; it was skipped", ["Element"],
            "The resources section defines no resource of this type and name.",
            "Define it there or correct the reference."),

        new(CatalogueMessage.ReferenceToInline, Error, Configuration,
            "<element> refers to a resource defined inside a service", ["Element"],
            "Only resources defined in the resources section can be shared.",
            "Move the definition to resources and refer to it from both places."),

        new(CatalogueMessage.ReferencesTooMany, Error, Configuration,
            "<element> is used more often than its type allows", ["Element"],
            "The resource has more references than its type allows.",
            "Remove the extra references, or define a second resource."),

        new(CatalogueMessage.ElementUnknown, Warning, Configuration,
            "<element>: no resource type of that name is known; it is ignored", ["Element"],
            "The element is unknown, so it is ignored with its content. A service that contains it is incomplete and cannot be started.",
            "Correct its spelling, remove it, or run an OCF agent with the element ocf."),

        new(CatalogueMessage.ChildForbidden, Error, Configuration,
            "<element> is not allowed in <element>; it was skipped", ["Element", "Parent"],
            "The parent's resource type does not allow children of this type.",
            "Move the resource next to its parent or into another resource."),

        new(CatalogueMessage.NestedTooDeep, Error, Configuration,
            "<element> is nested too deeply; it was skipped", ["Element"],
            "The resource tree exceeds the maximum nesting depth.",
            "Flatten the tree by making nested resources siblings."),

        new(CatalogueMessage.ActionOverrideInvalid, Warning, Configuration,
            "<element>: an action has no name or is unknown to the agent; it is ignored", ["Element"],
            "The action element has no name, or matches none of the agent's actions by name and depth.",
            "Correct name and depth; to add a status check give it depth, timeout and interval."),

        new(CatalogueMessage.IgnoredBesideReference, Warning, Configuration,
            "an action in a reference to <element> has no effect", ["Element"],
            "The actions of a shared resource are read only from its definition.",
            "Move the action to the definition in the resources section."),

        new(CatalogueMessage.TypeNotYetRun, Warning, Configuration,
            "resources of type <name> are not supported by this version", ["Type"],
            "The resource type is known but has no agent, so the resource will fail to start.",
            "Use an OCF agent instead, with the ocf element."),

        new(CatalogueMessage.RecoveryPolicyUnknown, Warning, Configuration,
            "<element>: this recovery policy is unknown; restart is used", ["Element"],
            "The value of recovery must be restart, restart-disable, restart-from-failed, relocate or disable.",
            "Use one of these values, or omit the attribute for restart."),

        new(CatalogueMessage.DependencyUnknown, Error, Configuration,
            "<name> depends on <name>, which is not configured", ["Service", "Dependency"],
            "The dependency names an unknown service, so it is ignored.",
            "Define the other service or correct the dependency."),

        new(CatalogueMessage.AgentNameInvalid, Error, Configuration,
            "<element> does not name an OCF agent as provider:Type", ["Element"],
            "Agents are looked up by provider and type in the node's agent directories. Paths are not allowed.",
            "Use the form PROVIDER:TYPE, such as heartbeat:IPaddr2."),

        new(CatalogueMessage.ElementNotYetUsed, Warning, Configuration,
            "<element> is not used by this version", ["Element"],
            "Quorate does not use this element or text, or does not use it in this place.",
            "Check that the cluster does what you need without it."),

        new(CatalogueMessage.DependencyCircle, Error, Configuration,
            "<names> have a circular dependency, so none of them can start", ["Services"],
            "The dependencies form a cycle, so each service waits for another to start.",
            "Remove one of the dependencies to break the cycle."),

        new(CatalogueMessage.IgnoredBelowDefinition, Warning, Configuration,
            "<element> is nested in <element> in resources and has no effect there", ["Element", "Definition"],
            "Child resources are ignored in the resources section. Nesting applies only inside a service.",
            "Nest the child in the reference to the shared resource, inside a service."),

        new(CatalogueMessage.StopFailurePolicyUnknown, Warning, Configuration,
            "<element>: unknown on_stop_failure value; hold is used", ["Element"],
            "The value of on_stop_failure must be hold or fence.",
            "Use fence to fence the node after a failed stop, or omit the attribute for hold."),

        new(CatalogueMessage.DependencyInvalid, Warning, Configuration,
            "<element>: invalid dependency", ["Element"],
            "A dependency has an invalid element, name or value, which is ignored. If a whole element is skipped, this is an error.",
            "Give each dependency element a service name, and each of its target elements another service's name and require or colocate."),

        new(CatalogueMessage.NonCriticalShared, Warning, Configuration,
            "<element> is used more than once and cannot be non-critical; it is treated as an independent subtree", ["Element"],
            "A resource with several references cannot be non-critical. Its failure is handled as that of an independent subtree.",
            "Define a separate resource for each service, or set `__independent_subtree` to 1."),

        new(CatalogueMessage.ElementMisplaced, Error, Configuration,
            "<element> belongs directly below <element>; it was skipped with its children", ["Element", "Parent"],
            "The element has the wrong parent or the wrong letter case, so it was skipped with its content.",
            "Move or rename the element as the message says. Services, dependencies, failoverdomains and resources "
            + "are direct children of rm."),

        new(CatalogueMessage.ServiceWithinResource, Warning, Configuration,
            "<element> is nested in <element>, so it is not a separate service", ["Element", "Parent"],
            "A service within another is started, stopped and moved with the outer one, and its own domain, policies and dependencies have no effect.",
            "Make the service a direct child of rm, and relate the two services in the dependencies section."),

        new(CatalogueMessage.AttributeUnknown, Warning, Configuration,
            "<element>: unknown attribute <name> is ignored", ["Element", "Attribute"],
            "The element has no attribute of this name. Names are case-sensitive.",
            "Correct the name or remove the attribute. The warning gives the nearest known name."),

        new(CatalogueMessage.AttributeIneffective, Warning, Configuration,
            "<element>: <name> has no effect: <text>", ["Element", "Attribute", "Reason"],
            "Quorate does not use the attribute, or does not use it in this place or combination.",
            "Check that the cluster does what you need without the attribute, then move or remove it."),

        new(CatalogueMessage.ValueUnusable, Warning, Configuration,
            "<element>: the value of <name> cannot work: <text>", ["Element", "Attribute", "Reason"],
            "The value is not a valid address, absolute path or keyword, so the resource will probably fail to start.",
            "Correct the value in cluster.conf and apply the file."),

        new(CatalogueMessage.HoldingShared, Warning, Configuration,
            "<element> overlaps a resource of another service: <text>", ["Element", "Reason"],
            "Two services name the same device, address, guest, mount point, export, unit, script or configuration file, "
            + "or one lies within the other.",
            "Give each service its own, or merge the services. Services that share a device, an address or a guest never start "
            + "on different nodes."),

        new(CatalogueMessage.NameUnusable, Warning, Configuration,
            "a name is too long or contains a control character", [],
            "A name has at most 255 characters, a node name 128, and no control characters. A new name that breaks this rule is an "
            + "error. One that is already active still loads, but commands cannot address it.",
            "Rename it with `quorate config edit`. The limit for a service includes its type, as in service:web."),

        new(CatalogueMessage.CloneUnusable, Error, Configuration,
            "a clone, or a rule that names one, cannot work", [],
            "A clone holds an address, a guest or a device that only one node may use; a promotable clone has no ocf resource or restarts "
            + "in part; or a dependency asks to exclude, prefer or avoid a whole clone.",
            "Do as the finding says. A device is only a warning, which you can ignore if it is a local disk on each node."),

        new(CatalogueMessage.NodeRuleInvalid, Error, Configuration,
            "a rule on node attributes cannot be read", [],
            "The value of where, prefer_where, move_where or their primary_ forms is not a rule, and is ignored.",
            "Write conditions such as `pingd gt 0` or `defined site`, with spaces between the words, and join them with `and`."),

        new(CatalogueMessage.AgentCannotWork, Warning, Configuration,
            "an agent cannot work as it is configured", [],
            "The agent needs a clone, promotion or notifications that its resource does not have, or a feature that Quorate lacks.",
            "Configure it as the finding says, or use another agent."),

        new(CatalogueMessage.AmountsInvalid, Error, Configuration,
            "a capacity or its use cannot be applied", [],
            "The value of capacity or uses cannot be read, and is ignored. An amount that no node offers is only a warning.",
            "Write pairs such as `cpu=4 memory=8192`, with the same names on nodes and services. Only a vm can use `libvirt`."),

        new(CatalogueMessage.HeuristicUnusable, Warning, Configuration,
            "a quorumd heuristic cannot work as configured", [],
            "A heuristic has no program, there are more than ten heuristics, or min_score exceeds the sum of their scores.",
            "Add the program, combine heuristics, or lower min_score."),

        new(CatalogueMessage.ResourceNotInstalled, Warning, Configuration,
            "an added or changed resource cannot start on a node", [],
            "The node lacks the script, unit, agent or program, or the agent rejects the attributes. The service would fail there.",
            "Correct the resource, install the software, or exclude the node with a restricted failover domain."),

        new(CatalogueMessage.ResourceNotChecked, Warning, Configuration,
            "the new resources were not checked on a node", [],
            "The node did not respond within 5 s. The edit is not refused for that.",
            "Run `quorate doctor` after the edit."),

        new(CatalogueMessage.UnitHasCopies, Warning, Configuration,
            "a reserved unit already runs, and its extra copies would be stopped", [],
            "Distributions start a daemon on every machine that installs it. The cluster keeps one copy at most.",
            "If no client needs the copies that the warning names, confirm the change, or repeat it with --force."),
    ];
}
