using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service.Api;

/// <summary><c>POST /api/config/preview</c>: the result of <see cref="EditPreview"/>.</summary>
internal static class ConfigurationPreviewApi
{
    public static void Map(RouteGroupBuilder api) => api.MapPost("/config/preview", PostAsync)
        .WithSummary("Validate an edited cluster.conf and show its effect. Changes nothing; post the same body to /api/config to apply it.")
        .HasBody<ConfigurationEditRequest>("The edited text, and the version that it is based on.")
        .Uses(new RequestFields("", "text baseVersion") { HoldsConfiguration = true })
        .RequireAuthorization(ApiRole.Operator);

    private static async Task<Results<Ok<ConfigurationPreview>, BadRequest<ProblemDetails>>> PostAsync(
        HttpRequest http, EditPreview preview, CancellationToken ct)
    {
        if (await ApiInput.ReadJsonAsync<ConfigurationEditRequest>(http, ct) is not { Text: not null } edit)
        {
            return ApiInput.BadRequest("the body must be JSON such as {\"baseVersion\": 7, \"text\": \"<cluster ...>\"}");
        }

        Contracts.V1.ApplyConfiguration command = new() { RequestId = "", Text = edit.Text, BaseVersion = edit.BaseVersion };
        return edit.Text.Length > ConfigurationLimits.TextLengthMax
            ? ApiInput.BadRequest(ConfigurationLimits.TooLarge)
            : TypedResults.Ok((await preview.RunAsync(command, ct)).View);
    }
}
