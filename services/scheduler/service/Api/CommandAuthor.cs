using Quorate.Hosting.Access;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Determines who gave a command. The author is an identity that the API or the broker has verified.</summary>
internal sealed class CommandAuthor(IHttpContextAccessor http)
{
    /// <summary>The broker's user for a command from the bus, otherwise the name of the request's token. Null if there is none.</summary>
    public string? Of(UnitOfWork work) =>
        work.Delivery is { } delivery ? delivery.User : http.HttpContext?.User.Identity?.Name is { Length: > 0 } name ? name : null;

    /// <summary>The person that an HTTP client names, which nobody has verified.</summary>
    public string? LoginOf(UnitOfWork work) => work.Delivery is null && http.HttpContext is { } request ? Callers.LoginOf(request) : null;
}
