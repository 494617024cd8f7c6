namespace Quorate.Model.Configuration;

/// <summary>One <c>quorumd/heuristic</c>: a health check that every node runs. Source: qdisk(5).</summary>
/// <param name="Program">A command for <c>/bin/sh -c</c>; exit code 0 passes.</param>
/// <param name="Score">Added to the node's score while the heuristic is up.</param>
/// <param name="Interval">The time from the start of one run to the start of the next.</param>
/// <param name="FailuresMax"><c>tko</c>: this many consecutive failures take the heuristic down.</param>
/// <param name="Timeout">A longer run is killed and takes the heuristic down.</param>
public sealed record Heuristic(string Program, int Score, TimeSpan Interval, int FailuresMax, TimeSpan Timeout);
