using System.Text.Json;
using MassTransit;
using MassTransit.Serialization;
using Microsoft.Extensions.Logging;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Json;
using Quorate.Hosting.Parked;
using Quorate.Hosting.Replies;
using Quorate.Hosting.Telemetry;

namespace Quorate.Hosting.Refusals;

/// <summary>
/// On the way of a message into the error queue: when it is there because nobody can understand it, says so under its number and tells its
/// sender why, if it named a queue. Whoever sent a command that was understood and could not be handled is told so too. What cannot be said is
/// not worth the message: it goes to the error queue all the same.
/// </summary>
internal sealed class RefusalFilter(
    BusConnection bus, MessageRaiser raiser, string component, TimeProvider time, ILogger<RefusalFilter> logger) : IFilter<ExceptionReceiveContext>
{
    /// <summary>How many refusals of a second are published as events; all are logged, counted and kept. A flood must not become one of ours.</summary>
    public const int RaisedPerSecondMax = 5;

    /// <summary>What the answer may take. It is given once: a broker that is busy for a while must not cost whoever waits for it the reason.</summary>
    private static readonly TimeSpan SendWait = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private DateTimeOffset _second;
    private int _raised;

    public void Probe(ProbeContext context) => context.CreateScope("refusal");

    public async Task Send(ExceptionReceiveContext context, IPipe<ExceptionReceiveContext> next)
    {
        if (RefusedIn(context.Exception) is not { } refused)
        {
            await next.Send(context);
            if (IsCommand(context))
            {
                await TellFailureAsync(context);
            }
            return;
        }
        await TellAsync(context, refused);
        if (refused.IsTooLong)
        {
            // Otherwise the bus takes it for one that nobody handled, and keeps it as such.
            await context.NotifyFaulted(refused);
            return;
        }
        await next.Send(context);
    }

    private static BodyRefusedException? RefusedIn(Exception? failure)
    {
        const int DepthMax = 8;
        for (int depth = 0; failure is not null && depth < DepthMax; depth++, failure = failure.InnerException)
        {
            if (failure is BodyRefusedException refused)
            {
                return refused;
            }
        }
        return null;
    }

    private async Task TellAsync(ExceptionReceiveContext context, BodyRefusedException refused)
    {
        string queue = context.InputAddress.Segments[^1];
        if (refused.IsTooLong)
        {
            logger.MessageDropped(queue, refused.Reason);
        }
        else
        {
            logger.MessageRefused(queue, refused.Reason);
        }
        string text = Raise(refused);
        if (MayBeRaised())
        {
            await raiser.TryRaiseAsync(
                MessageCatalogue.Of(refused.Number).Number, $"{text} ({queue}: {refused.Reason})", component, cancellationToken: context.CancellationToken);
        }
        CommandAnswered answer = AnswerTo(context, refused);
        if (refused.IsCommand || IsCommand(context))
        {
            await bus.TryDeliverAsync(answer, typeof(CommandAnswered), null, context.CancellationToken);
        }
        if ((Deliveries.ReplyToOf(context) ?? (refused.IsTooLong ? null : ClientIn(context))) is { } sender)
        {
            await ReplyAsync(sender, answer, context.CancellationToken);
        }
    }

    /// <summary>
    /// Answers a command whose handling failed for good. Only once it is parked: one that could not be is handed out again, and may succeed then. What
    /// stops meanwhile waits for this, since nobody else will say it. A client of MassTransit has heard of it already, by the transport's own fault.
    /// </summary>
    private async Task TellFailureAsync(ExceptionReceiveContext context)
    {
        string why = ParkedText.Plain(context.Exception.GetBaseException().Message, ParkedText.ReasonMax);
        CommandAnswered answer = new()
        {
            RequestId = RequestIdIn(context),
            Operation = "",
            Result = ResultCode.Fail,
            Code = (int)ResultCode.Fail,
            Reasons = [
                $"the command could not be handled: {why}; "
                + "its message is parked and takes effect if an operator replays it (quorate queues)"],
        };
        await bus.TryDeliverAsync(answer, typeof(CommandAnswered), null, CancellationToken.None);
        if (Deliveries.ReplyToOf(context) is { } sender)
        {
            await ReplyAsync(sender, answer, CancellationToken.None);
        }
    }

    /// <summary>By its type where it was understood, else by the exchange it was published to.</summary>
    private bool IsCommand(ReceiveContext context) => context.TryGetPayload(out ReceivedType? type)
        ? type.IsCommand
        : BodyCheck.IsCommand(EntityNames.OriginOf(context, bus.Options.BusPrefix).Urn);

    private string Raise(BodyRefusedException refused)
    {
        switch (refused.Number)
        {
            case CatalogueMessage.MessageHeaderNotReceived:
                logger.MessageHeaderNotReceived();
                return MessageText.Format(MessageCatalogue.Of(refused.Number), []);
            case CatalogueMessage.MessageMagicInvalid:
                string wanted = $"{BodyCheck.Version:x}";
                string got = $"{refused.ForeignVersion ?? 0:x}";
                logger.MessageMagicInvalid(wanted, got);
                return MessageText.Format(MessageCatalogue.Of(refused.Number), [wanted, got]);
            default:
                logger.MessageIncomplete();
                return MessageText.Format(MessageCatalogue.Of(CatalogueMessage.MessageIncomplete), []);
        }
    }

    private bool MayBeRaised()
    {
        lock (_lock)
        {
            DateTimeOffset now = time.GetUtcNow();
            if (now - _second >= TimeSpan.FromSeconds(1))
            {
                (_second, _raised) = (now, 0);
            }
            return ++_raised <= RaisedPerSecondMax;
        }
    }

    /// <summary>No operation: an earlier command of that id, if any, keeps its answer.</summary>
    private static CommandAnswered AnswerTo(ExceptionReceiveContext context, BodyRefusedException refused) => new()
    {
        RequestId = refused.IsTooLong ? "" : RequestIdIn(context),
        Operation = "",
        Result = ResultCode.Invalid,
        Code = (int)ResultCode.Invalid,
        IsRefused = true,
        Reasons = [refused.Message],
    };

    private async Task ReplyAsync(ReplyAddress sender, CommandAnswered answer, CancellationToken cancellationToken)
    {
        try
        {
            await bus.ReplyAsync(answer, typeof(CommandAnswered), Guid.NewGuid(), sender, SendWait, cancellationToken);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // Whatever it is: the message goes to the error queue.
            logger.NotSent(nameof(CommandAnswered), failure.Message);
        }
    }

    /// <summary>The request's id, if that much can be read; else empty.</summary>
    private static string RequestIdIn(ReceiveContext context)
    {
        const int LengthMax = 200;
        if (Read(context.Body) is not { } content)
        {
            return "";
        }
        // In plain JSON a field of that name is one that nobody knows, whatever is in it.
        JsonElement message = IsEnvelope(context) && BodyCheck.FieldOf(content, "message") is { ValueKind: JsonValueKind.Object } wrapped ? wrapped : content;
        return TextIn(message, "requestId") is { Length: <= LengthMax } text ? text : "";
    }

    /// <summary>Whoever waits for the answer to an envelope, if that can be read so far: a client of MassTransit gives its request a GUID, all others get plain JSON.</summary>
    private static ReplyAddress? ClientIn(ReceiveContext context) =>
        IsEnvelope(context) && Read(context.Body) is { } envelope && TextIn(envelope, "requestId") is { Length: > 0 } request
            && Uri.TryCreate(TextIn(envelope, "responseAddress"), UriKind.RelativeOrAbsolute, out Uri? address)
            ? ReplyAddress.OfClient(address, Guid.TryParse(request, out Guid id) ? id : null)
            : null;

    /// <summary>By the word that the transport chose its reader by.</summary>
    private static bool IsEnvelope(ReceiveContext context) =>
        SystemTextJsonMessageSerializer.JsonContentType.MediaType.Equals(context.ContentType?.MediaType, StringComparison.OrdinalIgnoreCase);

    private static JsonElement? Read(MessageBody body)
    {
        try
        {
            JsonElement content = JsonSerializer.Deserialize(
                BodyCheck.WithoutMark(body.GetBytes()), MessageJson.Bus.GetTypeInfo<JsonElement>());
            return content.ValueKind == JsonValueKind.Object ? content : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string? TextIn(JsonElement content, string name)
    {
        try
        {
            return BodyCheck.FieldOf(content, name) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;
        }
        catch (InvalidOperationException)
        {
            return null; // half of a surrogate pair, written as an escape
        }
    }
}
