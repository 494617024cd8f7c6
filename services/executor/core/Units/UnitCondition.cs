namespace Quorate.Executor.Core.Units;

/// <summary>A <c>Condition…=</c> or <c>Assert…=</c> line of a unit.</summary>
/// <param name="Text">The line, without the <c>|</c> of a triggering condition.</param>
/// <param name="IsTriggering">True if it is enough that one of the conditions with this mark holds.</param>
internal sealed record UnitCondition(string Text, bool IsTriggering);
