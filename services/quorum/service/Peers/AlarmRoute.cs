using Quorate.Hosting.Timing;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Serves the long poll of <see cref="AlarmFollower"/>. Like the health checks, it needs no token.</summary>
internal static class AlarmRoute
{
    public static void Map(WebApplication app)
    {
        Alarm alarm = app.Services.GetRequiredService<Alarm>();

        // This also ends the waiting requests, which would delay the shutdown.
        app.Lifetime.ApplicationStopping.Register(alarm.Raise);
        app.MapGet(AlarmFollower.Route, async context =>
        {
            await alarm.PauseAsync(TimeSpan.Zero, AlarmFollower.PollTime, context.RequestAborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            context.Response.StatusCode = alarm.IsRaised ? StatusCodes.Status200OK : StatusCodes.Status204NoContent;
        }).AllowAnonymous();
    }
}
