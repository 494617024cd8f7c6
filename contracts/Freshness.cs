using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>Whether a quorum replica confirms the state that a view shows.</summary>
[JsonConverter(typeof(LowerCaseEnumConverter<Freshness>))]
public enum Freshness
{
    /// <summary>No confirmation is stored.</summary>
    Unknown,

    /// <summary>The last confirmation has expired, or the database is unavailable. The view shows the last known state.</summary>
    Stale,

    /// <summary>A quorum replica confirmed the state recently.</summary>
    Fresh,
}
