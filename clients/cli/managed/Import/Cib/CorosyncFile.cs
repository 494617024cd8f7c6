namespace Quorate.Cli.Import.Cib;

/// <summary>One section of <c>corosync.conf</c>, or the whole file.</summary>
internal sealed class CorosyncFile(string name)
{
    private const int DepthMax = 16;

    private readonly HashSet<string> _read = [];
    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly List<CorosyncFile> _sections = [];
    private readonly string _name = name;

    public IEnumerable<string> Keys => _values.Keys;

    /// <summary>The settings that nobody has asked for, as in <c>totem.interface.ttl</c>.</summary>
    public IEnumerable<string> Unread => _values.Keys.Except(_read)
        .Concat(_sections.SelectMany(section => section.Unread, (section, path) => $"{section._name}.{path}"));

    /// <summary>The caller must convert or report the value.</summary>
    public string? this[string key]
    {
        get
        {
            _read.Add(key);
            return _values.GetValueOrDefault(key);
        }
    }

    /// <exception cref="FormatException">The text is not in Corosync's syntax.</exception>
    public static CorosyncFile Parse(string text)
    {
        Stack<CorosyncFile> open = new([new("")]);
        foreach ((int index, string line) in text.Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            switch (line)
            {
                case [] or ['#', ..]:
                    break;
                case var _ when line.Any(letter => letter != '\t' && (char.IsControl(letter) || letter >= '\uFFFE')):
                    throw new FormatException($"line {index + 1} has a control character");
                case [.., '{'] when open.Count > DepthMax:
                    throw new FormatException($"line {index + 1} is nested too deeply");
                case [.. var name, '{']:
                    open.Peek()._sections.Add(new(name.Trim()));
                    open.Push(open.Peek()._sections[^1]);
                    break;
                case "}" when open.Count > 1:
                    open.Pop();
                    break;
                case var _ when line.Split(':', 2, StringSplitOptions.TrimEntries) is [var key, var value]:
                    open.Peek()._values[key] = value;
                    break;
                default:
                    throw new FormatException($"line {index + 1} is neither a section nor a setting");
            }
        }

        return open.Count > 1 ? throw new FormatException($"the section {open.Peek()._name} is not closed")
            : open.Peek().Section("totem") is null ? throw new FormatException("there is no totem section; this is not a corosync.conf")
            : open.Pop();
    }

    public IEnumerable<CorosyncFile> Sections(string wanted) => _sections.Where(section => section._name == wanted);

    public CorosyncFile? Section(string wanted) => Sections(wanted).FirstOrDefault();
}
