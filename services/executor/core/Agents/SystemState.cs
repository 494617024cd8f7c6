using System.Text.Json.Serialization;
using Quorate.Contracts;

namespace Quorate.Executor.Core.Agents;

/// <summary>What the kernel, libvirt or systemd reports about a resource. It overrides the agent's exit code (rule S9).</summary>
[JsonConverter(typeof(LowerCaseEnumConverter<SystemState>))]
public enum SystemState
{
    /// <summary>No check applies, or it was inconclusive. The agent's result counts.</summary>
    NotChecked,

    /// <summary>The resource is not on this node.</summary>
    Absent,

    /// <summary>The resource, or a part of it, is still on this node.</summary>
    Present,

    /// <summary>The resource was started on this node and its absence cannot be confirmed.</summary>
    Unknown,
}
