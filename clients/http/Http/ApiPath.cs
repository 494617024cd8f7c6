using System.Globalization;
using Quorate.Contracts;

namespace Quorate.Client.Http;

/// <summary>Builds the paths of the API, with names and values percent-encoded.</summary>
internal static class ApiPath
{
    public static string Of(ServiceName service) => $"api/services/{Uri.EscapeDataString(service.Value)}";

    public static string Of(NodeName node) => $"api/nodes/{Uri.EscapeDataString(node.Value)}";

    /// <summary>Appends the parameters that are not null.</summary>
    public static string Of(string path, params IEnumerable<(string Name, object? Value)> parameters)
    {
        foreach ((string name, object? value) in parameters)
        {
            if (value is not null)
            {
                string text = string.Create(CultureInfo.InvariantCulture, $"{value}");
                path += $"{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{name}={Uri.EscapeDataString(text)}";
            }
        }

        return path;
    }

    public static string OfOperation(string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        return $"api/operations/{Uri.EscapeDataString(id)}";
    }

    public static string OfEvents(string? service, int last) =>
        Of("api/events", ("last", last), ("service", service is null ? null : Names.Service(service).Value));
}
