using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>Whether a service runs as configured. See docs/status.md.</summary>
[JsonConverter(typeof(LowerCaseEnumConverter<ServiceHealth>))]
public enum ServiceHealth
{
    /// <summary>The cluster cannot tell whether the service runs: for example, its owner is lost or the data is stale.</summary>
    Unknown,

    /// <summary>The service runs on a member of a quorate cluster.</summary>
    Ok,

    /// <summary>The service runs, but a part of it has failed.</summary>
    Degraded,

    /// <summary>The service should run and does not.</summary>
    Down,

    /// <summary>The service is not meant to run.</summary>
    Off,
}
