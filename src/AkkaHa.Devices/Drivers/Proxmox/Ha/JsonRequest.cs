using System.Text.Json;
using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>The queue's form of a migration with options, since ha-manager 5.2.6.</summary>
internal static class JsonRequest
{
    private static readonly string[] _keys = ["task", "sid", "node", "options"];

    // AkkaHa has decided which guest goes where.
    private static readonly string[] _ownParameters = ["vmid", "node", "target"];

    /// <summary>Null if any part of the line is not understood.</summary>
    public static HaRequest.Move? Read(string line)
    {
        try
        {
            return Read(line, JsonElement.Parse(line));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return null;
        }
    }

    private static HaRequest.Move? Read(string line, JsonElement request)
    {
        if (request.EnumerateObject().Any(property => !_keys.Contains(property.Name)))
            return null;
        var node = request.GetProperty("node").ToString();
        var isMigration = request.GetProperty("task").ValueEquals("migrate") && NodeName.IsValid(node);
        if (!isMigration || !ResourceId.TryParse(request.GetProperty("sid").ToString(), out var id))
            return null;
        List<JsonProperty> options = request.TryGetProperty("options", out var all) ? [.. all.EnumerateObject()] : [];
        return options.TrueForAll(CanBePassedOn)
            ? new(line, id, new(node), MoveKind.Migrate) { Options = [.. options.Select(o => $"{o.Name}={o.Value}")] }
            : null;
    }

    private static bool CanBePassedOn(JsonProperty option) =>
        option.Name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_')
        && !_ownParameters.Contains(option.Name)
        && option.Value.ValueKind is JsonValueKind.String or JsonValueKind.Number
        && !option.Value.ToString().Any(char.IsControl);
}
