using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Core.Model;

namespace AkkaHa.Cli.Assess.Managers;

/// <summary>A guest in <c>/etc/pve/ha/manager_status</c>.</summary>
internal sealed record StockService(string? Node, string? State)
{
    public bool TakesRoom => State is not ("stopped" or "request_start");
}

/// <summary>What the CRM of Proxmox's HA has last written. It is empty until HA has a guest.</summary>
internal sealed record StockStatus(
    string? MasterNode, Dictionary<string, string>? NodeStatus, Dictionary<string, StockService>? ServiceStatus,
    JsonElement? Disarm)
{
    private static readonly StockStatus _empty = new(null, null, null, null);

    public static StockStatus Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, StockJson.Default.StockStatus) ?? _empty;
        }
        catch (JsonException)
        {
            return _empty;
        }
    }

    /// <summary>Such as <c>online</c>, <c>maintenance</c> or <c>unknown</c>; null if it has none.</summary>
    public string? Of(NodeName node) => NodeStatus?.GetValueOrDefault(node.Value);

    public StockService? Of(ResourceId guest) => ServiceStatus?.GetValueOrDefault($"{guest}");
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(StockStatus))]
internal sealed partial class StockJson : JsonSerializerContext;
