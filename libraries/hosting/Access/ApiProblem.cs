using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;
using Quorate.Hosting.Json;

namespace Quorate.Hosting.Access;

/// <summary>What a caller is told whose request gets nowhere: a problem document that says what to do.</summary>
internal static class ApiProblem
{
    private const string ContentType = "application/problem+json";

    /// <summary>Says why where the framework would answer with a number alone: a path or method that does not exist, a body that is too long.</summary>
    public static void Use(WebApplication app)
    {
        app.UseStatusCodePages(static pages =>
        {
            HttpRequest request = pages.HttpContext.Request;
            int status = pages.HttpContext.Response.StatusCode;
            string why = status switch
            {
                StatusCodes.Status404NotFound => "there is no such path",
                StatusCodes.Status405MethodNotAllowed => "the path takes other methods",
                _ => "the request is invalid",
            };
            return WriteAsync(pages.HttpContext, status, ReasonPhrases.GetReasonPhrase(status),
                $"{request.Method} {request.Path}: {why}; see /openapi/v1.json");
        });
        app.Use(static async (HttpContext context, RequestDelegate next) =>
        {
            try
            {
                await next(context);
            }
            catch (BadHttpRequestException refused) when (!context.Response.HasStarted)
            {
                await WriteAsync(context, refused.StatusCode, ReasonPhrases.GetReasonPhrase(refused.StatusCode), refused.Message);
            }
        });
    }

    public static Task WriteAsync(HttpContext context, int status, string title, string detail)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsJsonAsync(
            new ProblemDetails { Title = title, Detail = detail, Status = status }, HostingJson.Web.ProblemDetails, ContentType,
            context.RequestAborted);
    }
}
