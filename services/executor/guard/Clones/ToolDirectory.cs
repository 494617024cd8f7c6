using Quorate.Executor.Core.Tools;

namespace Quorate.Executor.Guard.Clones;

/// <summary>The private directory in which agents find their tools. Nothing of Pacemaker's is replaced.</summary>
internal sealed class ToolDirectory(string stateDirectory)
{
    /// <summary>Tells a tool where <see cref="AttributeFile"/> is.</summary>
    public const string FileVariable = "QUORATE_ATTRIBUTES";

    private readonly Lock _gate = new();
    private bool _isLinked;

    /// <summary>The node's attributes, which the tools and the executor share.</summary>
    public string AttributeFile { get; } = Path.Combine(stateDirectory, "clones", "attributes.json");

    public string Location { get; } = Path.Combine(stateDirectory, "clones", "bin");

    /// <summary>The HA_RSCTMP that agents have under Pacemaker; null if it cannot be used.</summary>
    /// <remarks>Agents such as <c>pgsqlms</c> pass files in it to another user, who cannot enter the guard's state directory.</remarks>
    public static string? MachineTemporary()
    {
        const string Usual = "/run/resource-agents";
        return Environment.IsPrivilegedProcess && Directory.Exists(Usual) ? Usual : null;
    }

    /// <summary>False on a full or read-only disk, which must not keep an ordinary resource from stopping.</summary>
    public bool CanPrepare()
    {
        try
        {
            return Prepare().Any();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Makes the links, at the first call, and returns the variables that the tools need.</summary>
    /// <exception cref="IOException">A link cannot be made.</exception>
    public IEnumerable<string> Prepare()
    {
        lock (_gate)
        {
            string script = Path.Combine(AppContext.BaseDirectory, "agents", "quorate", "lib", "tool");
            foreach (FileInfo link in AgentTools.Names.Where(_ => !_isLinked).Select(name => new FileInfo(Path.Combine(Location, name)))
                .Where(link => link.LinkTarget != script))
            {
                Directory.CreateDirectory(Location);
                link.Delete();
                link.CreateAsSymbolicLink(script);
            }

            _isLinked = true;
        }

        string guard = Path.Combine(AppContext.BaseDirectory, "quorate-guard");
        string[] runtime = Environment.GetEnvironmentVariable("DOTNET_ROOT") is { } root ? [$"DOTNET_ROOT={root}"] : [];
        return [$"HA_SBIN_DIR={Location}", $"QUORATE_GUARD={guard}", $"{FileVariable}={AttributeFile}", .. runtime];
    }
}
