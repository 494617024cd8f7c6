using System.Globalization;

namespace Quorate.Tests.EndToEnd.Editing;

/// <summary>Scripts that record every start, and every stop of something active. A stop is slow, so an early start overlaps it.</summary>
internal sealed class RecordedThings
{
    private readonly string _directory;

    public RecordedThings(string directory, int count)
    {
        _directory = directory;
        Directory.CreateDirectory($"{directory}/below");
        File.WriteAllText(Record, "");
        for (int thing = 0; thing < count; thing++)
        {
            File.WriteAllText($"{directory}/thing{thing}", $"""
                #!/bin/sh
                node=$(uname -n)
                state={directory}/active.{thing}.$node
                case $1 in
                  start) echo "start {thing} $node" >>{Record}; : >$state ;;
                  stop) [ ! -e $state ] || (sleep 0.2; rm $state; echo "stop {thing} $node" >>{Record}) ;;
                  status) [ -e $state ] || exit 3 ;;
                esac
                """);
            File.SetUnixFileMode($"{directory}/thing{thing}", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }

    public (string Action, int Thing, string Node)[] Operations =>
    [
        .. from line in File.ReadAllText(Record).Split('\n').SkipLast(1)
           let words = line.Split(' ')
           select (words[0], int.Parse(words[1], CultureInfo.InvariantCulture), words[2]),
    ];

    private string Record => $"{_directory}/record";

    /// <summary>The node of each active thing. Fails the test if a thing was ever started while it was active.</summary>
    public Dictionary<int, string> Active()
    {
        Dictionary<int, string> active = [];
        foreach ((string action, int thing, string node) in Operations)
        {
            if (action != "start")
            {
                active.Remove(thing);
            }
            else if (!active.TryAdd(thing, node))
            {
                Assert.Fail($"thing {thing} started on {node} while it was active on {active[thing]}");
            }
        }

        return active;
    }

    /// <summary>Ends what ran on a node that has lost its power.</summary>
    public void Lose(string node)
    {
        foreach (int thing in Active().Where(pair => pair.Value == node).Select(pair => pair.Key))
        {
            File.Delete($"{_directory}/active.{thing}.{node}");
            File.AppendAllText(Record, $"lose {thing} {node}\n");
        }
    }
}
