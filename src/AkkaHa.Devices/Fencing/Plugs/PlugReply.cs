using System.Text;
using System.Text.Json;

namespace AkkaHa.Devices.Fencing.Plugs;

/// <summary>A JSON value from a plug. A property that is missing or has another type reads as absent.</summary>
internal readonly struct PlugReply(JsonElement json)
{
    public bool IsObject => json.ValueKind == JsonValueKind.Object;

    public string? Text => json.ValueKind == JsonValueKind.String ? json.GetString() : null;

    public bool? Flag => json.ValueKind is JsonValueKind.True or JsonValueKind.False ? json.GetBoolean() : null;

    public double? Number => json.ValueKind == JsonValueKind.Number && json.TryGetDouble(out var number) ? number : null;

    public IEnumerable<PlugReply> Items =>
        json.ValueKind == JsonValueKind.Array ? json.EnumerateArray().Select(item => new PlugReply(item)) : [];

    public IEnumerable<(string Name, PlugReply Value)> Properties =>
        IsObject ? json.EnumerateObject().Select(property => (property.Name, new PlugReply(property.Value))) : [];

    public PlugReply this[string name] => IsObject && json.TryGetProperty(name, out var value) ? new(value) : default;

    public static PlugReply Parse(byte[] body)
    {
        try
        {
            // Decoding first tolerates invalid UTF-8 in the names that users give their plugs.
            return new(JsonElement.Parse(Encoding.UTF8.GetString(body)));
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
