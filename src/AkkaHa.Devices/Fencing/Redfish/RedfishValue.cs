using System.Text;
using System.Text.Json;

namespace AkkaHa.Devices.Fencing.Redfish;

/// <summary>A JSON value from a BMC. A property that is missing or has another type reads as absent.</summary>
internal sealed class RedfishValue(JsonElement json)
{
    public static RedfishValue None { get; } = new(default);

    public bool IsObject => json.ValueKind == JsonValueKind.Object;

    public string? Text => json.ValueKind == JsonValueKind.String ? json.GetString() : null;

    public bool? Flag => json.ValueKind is JsonValueKind.True or JsonValueKind.False ? json.GetBoolean() : null;

    public string? Link => this["@odata.id"].Text;

    public IEnumerable<RedfishValue> Items =>
        json.ValueKind == JsonValueKind.Array ? json.EnumerateArray().Select(item => new RedfishValue(item)) : [];

    public List<string> Texts => [.. Items.Select(item => item.Text).OfType<string>()];

    public RedfishValue this[string name] => IsObject && json.TryGetProperty(name, out var value) ? new(value) : None;

    public static RedfishValue Parse(byte[] body)
    {
        try
        {
            // Decoding first tolerates invalid UTF-8, which BMCs copy from the hardware's inventory data.
            return new(JsonElement.Parse(Encoding.UTF8.GetString(body).TrimStart('\uFEFF')));
        }
        catch (JsonException)
        {
            return None;
        }
    }
}
