using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Redfish;

/// <summary>One reading of a <c>ComputerSystem</c> resource.</summary>
internal sealed record RedfishSystem(string Path, RedfishValue Resource)
{
    public SystemUuid? Uuid => SystemUuid.Parse(Resource["UUID"].Text ?? "");

    public string PowerText => Resource["PowerState"].Text?.Trim() ?? "";

    /// <summary>A system that is powering off or paused can still write.</summary>
    public PowerState Power => PowerText.ToUpperInvariant() switch
    {
        "OFF" => PowerState.Off,
        "ON" or "POWERINGON" or "POWERINGOFF" or "PAUSED" => PowerState.On,
        _ => PowerState.Unknown,
    };

    public string? ResetTarget => Reset["target"].Text;

    private RedfishValue Reset => Resource["Actions"]["#ComputerSystem.Reset"];

    public static async Task<List<RedfishSystem>> ListAsync(RedfishClient client, CancellationToken stop)
    {
        var root = await client.GetAsync(RedfishClient.Root, stop).ConfigureAwait(false);
        List<RedfishSystem> systems = [];
        foreach (var path in await client.MembersAsync(root["Systems"].Link, stop).ConfigureAwait(false))
            systems.Add(new(path, await client.GetAsync(path, stop).ConfigureAwait(false)));
        return systems;
    }

    public bool Is(SystemUuid? uuid) => uuid is not null && Uuid?.IsSameMachine(uuid) == true;

    /// <summary>The reset types that it advertises, inline or in an <c>ActionInfo</c>; empty if it names none.</summary>
    public async Task<List<string>> ResetTypesAsync(RedfishClient client, CancellationToken stop)
    {
        if (Reset["ResetType@Redfish.AllowableValues"].Texts is { Count: > 0 } inline)
            return inline;
        var info = await client.TryGetAsync(Reset["@Redfish.ActionInfo"].Text, stop).ConfigureAwait(false);
        return info["Parameters"].Items.FirstOrDefault(p => p["Name"].Text == "ResetType")?["AllowableValues"].Texts ?? [];
    }
}
