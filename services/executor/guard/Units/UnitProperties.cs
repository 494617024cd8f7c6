using System.Collections.Immutable;
using Quorate.Executor.Core.Units;
using Tmds.DBus.Protocol;

namespace Quorate.Executor.Guard.Units;

/// <summary>The D-Bus properties of a unit. One that this type of unit or this version of systemd lacks has its default.</summary>
internal sealed class UnitProperties(Dictionary<string, VariantValue> values)
{
    public bool HasMainProcess => Number("MainPID") > 0;

    /// <summary>systemd removes the control group of a unit that has no processes, but not always at once.</summary>
    public bool HasGroup => Text("ControlGroup").Length > 0;

    public bool HasJob => values.TryGetValue("Job", out VariantValue job) && job.GetItem(0).GetUInt32() != 0;

    /// <summary>Null if these properties do not include the result.</summary>
    public UnitResult? Result => Text("Result") is [_, ..] name ? ResultOf(name, (int)Number("ExecMainStatus")) : null;

    public string Text(string name) => values.TryGetValue(name, out VariantValue value) ? value.GetString() : "";

    public bool Flag(string name) => values.TryGetValue(name, out VariantValue value) && value.GetBool();

    public ulong Number(string name) => !values.TryGetValue(name, out VariantValue value) ? 0 : value.Type switch
    {
        VariantValueType.Int32 => (ulong)value.GetInt32(),
        VariantValueType.UInt32 => value.GetUInt32(),
        _ => value.GetUInt64(),
    };

    /// <summary>The elements of an array.</summary>
    public IEnumerable<VariantValue> Items(string name) =>
        values.TryGetValue(name, out VariantValue array) ? Enumerable.Range(0, array.Count).Select(index => array.GetItem(index)) : [];

    public UnitState ToState() => new(Text("Id"))
    {
        Names = Words("Names"),
        LoadError = Text("LoadState") switch
        {
            "loaded" => null,
            "not-found" => $"the unit {Text("Id")} is not installed",
            "masked" => $"the unit {Text("Id")} is masked",
            var state => $"systemd cannot load {Text("Id")} ({state}): "
                + Items("LoadError").Select(part => part.GetString()).LastOrDefault(),
        },
        ActiveState = Text("ActiveState"),
        SubState = Text("SubState"),
        ActiveSince = (long)Number("ActiveEnterTimestampMonotonic"),
        HasJob = HasJob,
        Type = UnitName.TypeOf(Text("Id")) == "service" ? Text("Type") : "",
        RemainsAfterExit = Flag("RemainAfterExit"),
        Result = Result ?? UnitResult.Success,
        Restarts = (long)Number("NRestarts"),
        StopTimeout = Math.Max(Number("TimeoutStopUSec"), Number("TimeoutUSec")) is > 0 and < long.MaxValue / 10 and var microseconds
            ? TimeSpan.FromMicroseconds((long)microseconds) : null,
        UnitFileState = Text("UnitFileState"),
        DropIns = Words("DropInPaths"),
        Conditions = [.. Items("Conditions").Concat(Items("Asserts")).Select(ToCondition)],
        Environment = Words("Environment"),
        Accepts = Flag("Accept"),
        AllowsIsolate = Flag("AllowIsolate"),
        RefusesRequests = Flag("RefuseManualStart") || Flag("RefuseManualStop"),
        Parts = Words("ConsistsOf", "BoundBy", "PropagatesStopTo"),
        Wholes = Words("PartOf"),
        IsUmbrella = DoesNothing("ExecStart") && DoesNothing("ExecReload"),
        Dependencies = Words("Wants", "Requires", "BindsTo", "Upholds"),
        Dependents = Words("RequiredBy"),
        Activators = Words("TriggeredBy", "UpheldBy"),
        Requesters = Words("WantedBy", "RequiredBy", "BoundBy", "OnFailureOf", "OnSuccessOf"),
        Triggers = Words("Triggers"),
        After = Words("After"),
        Before = Words("Before"),
    };

    /// <summary>The fields are the type, whether it is triggering, whether it is negated, and the parameter.</summary>
    private static UnitCondition ToCondition(VariantValue line) => new(
        $"{line.GetItem(0).GetString()}={(line.GetItem(2).GetBool() ? "!" : "")}{line.GetItem(3).GetString()}", line.GetItem(1).GetBool());

    /// <summary>The codes are <c>CLD_KILLED</c> and <c>CLD_DUMPED</c>.</summary>
    private UnitResult ResultOf(string name, int status) =>
        Number("ExecMainCode") is 2 or 3 ? new(name, Signal: status) : new(name, status);

    private bool DoesNothing(string commands) =>
        Items(commands).Select(command => command.GetItem(0).GetString()).ToArray() is ["/bin/true" or "/usr/bin/true"];

    private ImmutableArray<string> Words(params string[] names) =>
        [.. names.SelectMany(Items).Select(word => word.GetString()).Distinct().Order(StringComparer.Ordinal)];
}
