using System.Reflection;
using System.Text.Json;
using MassTransit;
using MassTransit.Serialization;
using Quorate.Hosting.Parked;
using Quorate.Hosting.Refusals;

namespace Quorate.Hosting.Bus;

/// <summary>The fields of a command that its contract does not have.</summary>
/// <param name="Ignored">Their names; null if there are none.</param>
/// <param name="AskForDryRun">One of them asks that nothing be changed.</param>
internal sealed record UnknownFields(string[]? Ignored, bool AskForDryRun)
{
    private const int NamedMax = 50;
    private const int NameLengthMax = 100;
    private const BindingFlags AnyCase = BindingFlags.Instance | BindingFlags.Public | BindingFlags.IgnoreCase;

    public static UnknownFields None { get; } = new(null, AskForDryRun: false);

    public static UnknownFields Of(ConsumeContext context, Type contract)
    {
        JsonElement body = BodyCheck.Parse(context.ReceiveContext.Body.GetBytes());
        body = context.SerializerContext is SystemTextJsonRawSerializerContext ? body : BodyCheck.FieldOf(body, "message") ?? body;
        ILookup<bool, string> names = body.EnumerateObject()
            .Where(field => field.Value.ValueKind != JsonValueKind.Null && contract.GetProperty(field.Name, AnyCase) is null
                && !field.Name.Equals("contractVersion", StringComparison.OrdinalIgnoreCase))
            .ToLookup(field => IsDryRun(field.Name, field.Value.GetRawText()), field => ParkedText.Plain(field.Name, NameLengthMax));
        return new(names.Contains(false) ? [.. names[false].Take(NamedMax)] : null, names.Contains(true));
    }

    /// <summary>Any spelling counts, with any value that is not a clear no.</summary>
    public static bool IsDryRun(string name, string value) =>
        string.Concat(name.Where(char.IsLetter)).ToUpperInvariant() is "DRYRUN" or "ISDRYRUN"
        && value.Trim('"').ToUpperInvariant() is not ("FALSE" or "0" or "NULL");
}
