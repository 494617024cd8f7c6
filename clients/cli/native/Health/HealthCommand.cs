using System.CommandLine;
using System.Net;
using System.Text.Json;

using Quorate.Cli.Api;
using Quorate.Hosting.Access;

namespace Quorate.Cli.Health;

/// <summary><c>quorate health</c>: asks one program whether it is ready. A container's health check, and an operator's first question about one process.</summary>
internal static class HealthCommand
{
    /// <summary>Where a container's own program answers without encryption, if not at port 8080; its health check asks there too.</summary>
    private const string PortVariable = "QUORATE_HEALTH_PORT";

    private static readonly string AddressDefault = $"http://127.0.0.1:{(Environment.GetEnvironmentVariable(PortVariable) is { Length: > 0 } port ? port : "8080")}";

    /// <summary>A program gives its database two seconds to answer.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(4);

    /// <summary>The subcommand.</summary>
    public static Command Create()
    {
        Argument<string> address = new("ADDRESS")
        {
            Description = $"The daemon's HTTP address (Quorate:Urls). Default: {AddressDefault}. "
                + "After quorate init, the scheduler uses port 8090 and the quorum replica 8091.",
            HelpName = "http://HOST:PORT",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<bool> json = Display.JsonOutput.Option();
        Command health = new("health",
            "Check whether a daemon (quorum, scheduler, executor, rmtab) is ready. Exit: 0 ready, 1 not ready, 3 no response.")
        {
            address, json,
        };
        health.Validators.Add(typed =>
        {
            if (typed.GetValue(address) is { } given && !IsAddress(given))
            {
                typed.AddError($"'{given}' is not an address like {AddressDefault}; "
                    + "for the health of a service, run quorate wait SERVICE --timeout 0");
            }
        });
        health.SetAction((parsed, cancellation) =>
            AskAsync(parsed.GetValue(address) ?? AddressDefault, parsed.GetValue(json), cancellation));
        return health;
    }

    private static bool IsAddress(string text) => Uri.TryCreate(text, UriKind.Absolute, out Uri? address) && address.Scheme is "http" or "https";

    private static async Task<int> AskAsync(string address, bool asJson, CancellationToken cancellation)
    {
        using HttpClient client = new(Outbound.CreateHandler()) { Timeout = AnswerTimeout };
        try
        {
            using HttpResponseMessage response = await client.GetAsync(new Uri($"{address.TrimEnd('/')}/health/ready"), cancellation);
            if (response.StatusCode is not (HttpStatusCode.OK or HttpStatusCode.ServiceUnavailable))
            {
                throw new NoAnswerException($"{address} returned HTTP {(int)response.StatusCode}; check that it is a Quorate daemon");
            }

            string body = await response.Content.ReadAsStringAsync(cancellation);
            string text = TextOf(body);
            Console.Out.WriteLine(asJson ? body : text);
            return response.IsSuccessStatusCode ? ExitCode.Done : ExitCode.Refused;
        }
        catch (HttpRequestException unreachable)
        {
            throw new NoAnswerException($"no response from {address} ({ConnectionFailure.TextOf(unreachable)})", unreachable);
        }
        catch (JsonException foreign)
        {
            throw new NoAnswerException($"{address} returned an invalid response; check that it is a Quorate daemon", foreign);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new NoAnswerException($"no response from {address} within {AnswerTimeout.TotalSeconds} s");
        }
    }

    /// <summary>The status, and one line for each reason.</summary>
    private static string TextOf(string body)
    {
        using JsonDocument said = JsonDocument.Parse(body);
        string status = said.RootElement.TryGetProperty("status", out JsonElement word) ? word.ToString() : throw new JsonException("there is no status");
        IEnumerable<string> reasons = said.RootElement.TryGetProperty("reasons", out JsonElement list) ? list.EnumerateArray().Select(static reason => $"  {reason}") : [];
        return string.Join(Environment.NewLine, reasons.Prepend(status));
    }
}
