using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Determines who gave a command. Only an identity that the API or the broker has verified counts.</summary>
internal sealed class CommandAuthor(IHttpContextAccessor http)
{
    /// <summary>The broker's user for a command from the bus, otherwise the name of the request's token. Null if there is none.</summary>
    public string? Of(UnitOfWork work) =>
        work.Delivery is { } delivery ? delivery.User : http.HttpContext?.User.Identity?.Name is { Length: > 0 } name ? name : null;
}
