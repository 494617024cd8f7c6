namespace Quorate.Scheduler.Service.Store;

/// <summary>The migration that removes the parser messages which 0.1.0 and 0.2.0 stored, because they can quote a fence password.</summary>
internal static class ParserQuotes
{
    private const string Xml = "not well-formed XML, nothing was read: ";
    private const string Json = " JSON, or was cut short: ";

    public static readonly string Removal = string.Join(
        ";\n",
        Cut("scheduler_operation", "command = 'apply-configuration'", "reasons", Xml, isJson: true),
        Cut("scheduler_event", "kind = 'operation'", "text", Xml, isJson: false),
        Cut("scheduler_event", "kind = 'operation'", "document", Xml, isJson: true),
        Cut("scheduler_message", "number = 37", "text", Json, isJson: false),
        Cut("scheduler_event", "kind = 'message'", "text", Json, isJson: false),
        Cut("scheduler_event", "kind = 'message'", "document", Json, isJson: true));

    /// <summary>Replaces the rest of a text after the marker. In JSON that ends at the next quotation mark: others are \u0022.</summary>
    private static string Cut(string table, string rows, string column, string marker, bool isJson)
    {
        string start = $"{{position}}({column}, '{marker}')";
        string rest = $"substr({column}, {start})";
        string end = isJson ? $" || substr({rest}, {{position}}({rest}, '\"'))" : "";
        return $"UPDATE {table} SET {column} = substr({column}, 1, {start} - 1) || '{marker}(removed)'{end} WHERE {rows} AND {start} > 0";
    }
}
