using System.Net;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using Quorate.Contracts.Commands;

namespace Quorate.Hosting.Access;

/// <summary>
/// Knows a caller by the header <c>Authorization: Bearer TOKEN</c>. Where no tokens are configured, a caller on this machine is
/// an operator, and any other an observer.
/// </summary>
internal sealed class TokenHandler(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory loggers, UrlEncoder encoder, ApiAccess access,
    ISharedTokens? shared = null)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
{
    public const string SchemeName = "Bearer";

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (access.Tokens is not { } file)
        {
            // A Unix socket has no address.
            bool isTrusted = access.TrustsNetwork || Context.Connection.RemoteIpAddress is not { } from || IPAddress.IsLoopback(from);
            return Success(new(isTrusted ? ApiRole.Operator : ApiRole.Observer, "", default), ApiRole.Node, ApiRole.Metrics);
        }
        // Without a token as well: what is wrong with the file is logged also while nobody calls but the health checks.
        TokenTable tokens = file.Current(Logger);
        if (Sent() is not { Length: > 0 } secret)
        {
            return AuthenticateResult.NoResult();
        }

        AccessToken? token = shared is null ? tokens.Find(secret) : await shared.FindAsync(secret, tokens.Find(secret));
        // A quorum replica knows of no revocation, so that no person's token may open anything there.
        return token is null ? AuthenticateResult.Fail("the token is not known")
            : shared is not null && ApiRole.OfPeople.Contains(token.Role) ? Success(token, ApiRole.Metrics)
            : shared is not null && token.Role == ApiRole.Machine ? Success(token, ApiRole.Metrics, ApiRole.Observer, ApiRole.Responder)
            : Success(token);
    }

    protected override Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        Response.Headers.Append(HeaderNames.WWWAuthenticate, SchemeName);
        return ApiProblem.WriteAsync(
            Context, StatusCodes.Status401Unauthorized, "a token is needed",
            Sent() is { Length: > 0 }
                ? "this token is not known here and may have been replaced or revoked, or have expired. "
                    + "Ask an administrator to add one with quorate token add, or to Quorate:TokensFile with quorate token new"
                : $"a token of role {RoleNeeded()} is required. Send Authorization: Bearer TOKEN; for the quorate command, "
                    + "set QUORATE_TOKEN, QUORATE_TOKEN_FILE or --token-file. Create a token with quorate token new"
                    + (RoleNeeded() == ApiRole.Metrics ? "; after quorate init, quorate scrape-config prints one" : ""));
    }

    protected override Task HandleForbiddenAsync(AuthenticationProperties properties) => ApiProblem.WriteAsync(
        Context, StatusCodes.Status403Forbidden, "not allowed",
        $"{Request.Method} {Request.Path} takes a token of role {RoleNeeded()}; " + (access.IsProtected
            ? $"the one of {Context.User.Identity?.Name} has role {Callers.Of(Context.User).Role}"
                + (Context.User.IsInRole(ApiRole.Machine) ? $". {CommandAccess.MachineRemedy}" : "")
            : "this scheduler has no tokens, and permits it only over loopback. Set Quorate__TokensFile or Quorate__TrustsNetwork"));

    private static AuthenticateResult Success(AccessToken token, params string[] more) =>
        AuthenticateResult.Success(new AuthenticationTicket(Callers.PrincipalOf(token, more), SchemeName));

    private string? Sent() =>
        Request.Headers.Authorization is [{ } header] && header.StartsWith($"{SchemeName} ", StringComparison.OrdinalIgnoreCase)
            ? header[(SchemeName.Length + 1)..].Trim()
            : null;

    private string RoleNeeded() => new RoleRequirement(Context.GetEndpoint()?.Metadata.GetMetadata<IAuthorizeData>()?.Policy).For(Request);
}
