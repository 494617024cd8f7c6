using Microsoft.AspNetCore.Http;
using Quorate.Contracts;

namespace Quorate.Scheduler.Dashboard;

/// <summary>Builds addresses. All are relative, so that a proxy can serve the scheduler below a path.</summary>
/// <remarks>The script scrolls to the element that the parameter <c>show</c> names.</remarks>
internal static class Links
{
    public static string Service(ServiceName name, string? section = null) => $"#/service{Query(("name", name), ("show", section))}";

    public static string Node(NodeName name, string? section = null) => $"#/node{Query(("name", name), ("show", section))}";

    /// <summary>The page of a command, by its operation id or request id.</summary>
    public static string Operation(string id) => $"#/operation{Query(("id", id))}";

    public static string Agent(string? name) => $"#/agents{Query(("name", name))}";

    /// <summary>The advice for a message. Its commands refer to <paramref name="service"/>.</summary>
    public static string Message(int number, ServiceName? service) => $"#/messages{Query(("number", number), ("service", service))}";

    public static string ServiceApi(ServiceName name) => $"services/{Uri.EscapeDataString(name.Value)}";

    /// <summary>A query string without the parameters that are null.</summary>
    public static string Query(params (string Name, object? Value)[] parameters) => QueryString.Create(
        parameters.Where(pair => pair.Value is not null).Select(pair => KeyValuePair.Create(pair.Name, pair.Value?.ToString()))).ToString();
}
