using Microsoft.AspNetCore.Http;
using Quorate.Contracts;

namespace Quorate.Scheduler.Dashboard;

/// <summary>Builds addresses. All are relative, so that a proxy can serve the scheduler below a path.</summary>
internal static class Links
{
    public static string Service(ServiceName name) => $"#/service{Query(("name", name))}";

    public static string Message(int number) => $"#/messages{Query(("number", number))}";

    public static string ServiceApi(ServiceName name) => $"services/{Uri.EscapeDataString(name.Value)}";

    /// <summary>A query string without the parameters that are null.</summary>
    public static string Query(params (string Name, object? Value)[] parameters) => QueryString.Create(
        parameters.Where(pair => pair.Value is not null).Select(pair => KeyValuePair.Create(pair.Name, pair.Value?.ToString()))).ToString();
}
