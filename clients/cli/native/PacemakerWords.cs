namespace Quorate.Cli;

/// <summary>Commands of pcs and crm. They are not aliases, because their effects differ.</summary>
internal static class PacemakerWords
{
    public static string? Equivalent(string? word) => word switch
    {
        "move" => "use quorate relocate SERVICE NODE, which leaves no constraint behind",
        "failover" or "switchover" => "use quorate relocate SERVICE NODE, or quorate drill SERVICE for a test",
        "standby" => "use quorate drain NODE",
        "unstandby" or "online" => "use quorate undrain NODE",
        "cleanup" => "quorate enable SERVICE retries a start at once; a failed service needs quorate disable SERVICE first",
        "clear" => "use quorate unban SERVICE --node NODE",
        "unmanage" => "use quorate freeze SERVICE",
        "stonith" => "use quorate device, or quorate fence NODE",
        _ => null,
    };
}
