using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Tokens;

/// <summary>The routes for tokens. Each responds with the tokens that it concerns.</summary>
internal sealed class TokensApi(
    UnitOfWorkFactory units, ApiAccess access, CommandAudit audit, ClusterQueries queries, ILogger<TokensApi> logger)
{
    private static DateTimeOffset Now => SharedTokens.Clock.GetUtcNow();

    private IEnumerable<StoredToken> InFile => (access.Tokens?.Current(logger).All ?? []).Select(StoredToken.Of);

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/tokens", async (TokensApi tokens, CancellationToken ct) => tokens.Views(await tokens.ReadAsync(ct)))
            .WithSummary("The tokens of the cluster and of this scheduler's file.").RequireAuthorization(ApiRole.Operator);
        api.MapPost(
                "/tokens/{name}/add",
                (string name, TokensApi tokens, CancellationToken ct, string? role = null, int? seconds = null,
                    [FromQuery] string[]? service = null) =>
                    tokens.AddAsync(name, role, seconds, [.. (service ?? []).Select(ServiceName.Parse).Distinct()], ct))
            .WithSummary("Creates a token with ?role=operator, responder or observer. It expires after ?seconds=N if that is given. "
                + "?service=NAME, which can be repeated, limits a responder.")
            .Uses(new RequestFields("role seconds service", "") { Correction = _ => "?role=ROLE&seconds=N&service=NAME" });
        api.MapPost("/tokens/{name}/expire", (string name, TokensApi tokens, CancellationToken ct, int? seconds = null) =>
                tokens.ExpireAsync(name, seconds, ct))
            .WithSummary("Lets the valid tokens of this name expire after ?seconds=N, unless they expire earlier.")
            .Uses(new RequestFields("seconds", "") { Correction = _ => "?seconds=N" });
        api.MapPost("/tokens/{name}/revoke", (string name, TokensApi tokens, CancellationToken ct) => tokens.ExpireAsync(name, 0, ct))
            .WithSummary("Revokes all tokens of this name.").Uses(new RequestFields("", "") { Correction = _ => "no options" });
    }

    private static long? After(int? seconds) => Now.ToUnixTimeMilliseconds() + (seconds * 1000L);

    private async Task<Results<Ok<TokenView[]>, BadRequest<ProblemDetails>>> AddAsync(
        string name, string? role, int? seconds, ServiceName[] services, CancellationToken ct)
    {
        string secret = AccessToken.NewSecret();
        StoredToken token = StoredToken.Of(new(role ?? "", name, AccessToken.HashOf(secret))) with
        {
            ExpiresAt = After(seconds), Services = services.Length > 0 ? services : null,
        };
        string? fault = !access.IsProtected ? "this API needs no token; first set Quorate__TokensFile"
            : !ApiRole.OfPeople.Contains(role) ? "role must be operator, responder or observer"
            : services.Length > 0 && role != ApiRole.Responder ? "only a responder can be limited to services"
            : services.FirstOrDefault(service => !queries.IsConfigured(service)) is { Value: not null } unknown
                ? $"no service {unknown} is configured{queries.Suggest(unknown)}"
            : !AccessToken.IsName(name) || token.IsOfMachine ? "a name has 1 to 64 letters, digits and - _ . @, and is not root@NODE"
            : seconds < 1 ? "seconds must be at least 1"
            : (await ReadAsync(ct)).Length >= TokenStore.RowsMax ? $"a cluster has at most {TokenStore.RowsMax} tokens"
            : null;
        return fault is not null ? ApiInput.BadRequest(fault)
            : TypedResults.Ok<TokenView[]>([(await StoreAsync("add-token", [token], ct))[0] with { Token = secret }]);
    }

    private async Task<Results<Ok<TokenView[]>, BadRequest<ProblemDetails>>> ExpireAsync(string name, int? seconds, CancellationToken ct)
    {
        StoredToken[] named = Array.FindAll(await ReadAsync(ct), token => token.Name == name);
        StoredToken[] valid = Array.FindAll(named, token => token.IsValidAt(Now) && !token.IsOfMachine);
        string? fault = seconds is null or < 0 ? "give the remaining time as ?seconds=N"
            : named.Length == 0 ? "there is no token of this name; quorate token list shows them"
            : named.All(token => token.IsOfMachine) ? $"a machine needs the token {name}; to replace it, run: quorate rotate"
            : valid.Length == 0 && seconds > 0 ? $"the token {name} has ended; add a new one"
            : null;
        // The time 0 is past on every clock.
        long? end = seconds == 0 ? 0 : After(seconds);
        StoredToken[] changed = [.. valid.Select(token => token.ExpiresAt < end ? token : token with { ExpiresAt = end })];
        return fault is not null ? ApiInput.BadRequest(fault)
            : TypedResults.Ok(valid.Length == 0 ? Views(named)
                : await StoreAsync($"{(seconds == 0 ? "revoke" : "expire")}-token", changed, ct));
    }

    private async Task<StoredToken[]> ReadAsync(CancellationToken ct) =>
        [.. (await units.Create().RunAsync(TokenStore.ReadAsync, ct)).UnionBy(InFile, token => token.Hash)];

    private async Task<TokenView[]> StoreAsync(string command, StoredToken[] tokens, CancellationToken ct)
    {
        await units.Create().RunAsync(
            async (work, cancellation) =>
            {
                foreach (StoredToken token in tokens)
                {
                    await TokenStore.WriteAsync(work, token, cancellation);
                }

                string limit = tokens[0].Services is { } own ? $" for {string.Join(", ", own)}" : "";
                await audit.RecordAsync(work, command, $"the {tokens[0].Role} token {tokens[0].Name}{limit}", cancellation);
            },
            ct);
        // Every scheduler's copy is outdated by then.
        await Task.Delay(SharedTokens.AgeMax, SharedTokens.Clock, ct);
        return Views(tokens);
    }

    private TokenView[] Views(StoredToken[] tokens)
    {
        HashSet<string> inFile = [.. InFile.Select(token => token.Hash)];
        return [.. tokens.OrderBy(token => token.Name, StringComparer.Ordinal).Select(token => new TokenView
        {
            Name = token.Name, Role = token.Role, Services = token.Services, IsValid = token.IsValidAt(Now),
            Source = token.IsOfMachine ? "machine" : inFile.Contains(token.Hash) ? "file" : "cluster",
            ExpiresAt = token.ExpiresAt is > 0 and long end ? DateTimeOffset.FromUnixTimeMilliseconds(end) : null,
        })];
    }
}
