namespace Quorate.Cli.Demo.Script;

/// <summary>A step was not observed in its time; the message says what was missing.</summary>
internal sealed class StepNotObservedException(string message) : Exception(message);
