namespace Quorate.Executor.Service.Standbys;

/// <summary>The mount points of the cluster's file systems. Nothing below them is opened, which could block a stop.</summary>
internal sealed class ServiceStorage
{
    private const int LinksMax = 40;

    private readonly HashSet<string> _mountPoints;

    public ServiceStorage(IEnumerable<string> mountPoints)
    {
        _mountPoints = [.. mountPoints.Select(path => path.TrimEnd('/')).Where(path => path.Length > 0)];

        // The directory of a mount point may be named through a link.
        _mountPoints.UnionWith(
            [.. _mountPoints.Select(path => Path.Combine(Resolve(Path.GetDirectoryName(path) ?? "/") ?? "/", Path.GetFileName(path)))]);
    }

    public IEnumerable<string> MountPoints => _mountPoints;

    public bool Contains(string path) => Resolve(path) is { } real && IsBelow(real);

    /// <summary>Follows the links in a path, until it reaches a mount point. Null for a loop.</summary>
    public string? Resolve(string path)
    {
        Stack<string> rest = new(Enumerable.Reverse(path.Split('/')));
        string resolved = "/";
        for (int links = 0; rest.TryPop(out string? name);)
        {
            string next = Path.GetFullPath(Path.Combine(resolved, name));
            if (IsBelow(next) || new FileInfo(next).LinkTarget is not { } target)
            {
                resolved = next;
                continue;
            }

            if (++links > LinksMax)
            {
                return null;
            }

            resolved = target.StartsWith('/') ? "/" : resolved;
            Array.ForEach([.. Enumerable.Reverse(target.Split('/'))], rest.Push);
        }

        return resolved;
    }

    public bool IsBelow(string realPath) =>
        _mountPoints.Contains(realPath) || (Path.GetDirectoryName(realPath) is [_, ..] parent && IsBelow(parent));
}
