using Quorate.Cli;
using Quorate.Cli.Faces;

// A link named after one of rgmanager's tools runs that tool.
string name = Path.GetFileName(Environment.GetCommandLineArgs()[0]);
string[] words = Face.Find(name) is not null || name is "rg_test" or "clurmtabd" ? [name, .. args] : args;
// The parser names its root command after the link, and fails if a subcommand has that name too. The companion runs under its own name.
return name != "rg_test" && CommandLine.IsClientCommand(words) ? await CommandLine.RunAsync(words) : Companion.Execute(words);
