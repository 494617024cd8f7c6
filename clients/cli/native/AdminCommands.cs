using System.CommandLine;
using Quorate.Cli.Faces;

namespace Quorate.Cli;

/// <summary>The commands that need the daemons' code, which the managed program adds to those of the client.</summary>
internal sealed record AdminCommands(IReadOnlyList<(string Word, Func<Command> Create)> Subcommands, IReadOnlyList<Face> Faces);
