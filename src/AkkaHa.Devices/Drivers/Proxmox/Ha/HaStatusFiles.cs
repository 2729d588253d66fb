using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Core.Decisions.Following;

namespace AkkaHa.Devices.Drivers.Proxmox.Ha;

/// <summary>The JSON of <c>ha/manager_status</c> and of each node's <c>lrm_status</c>.</summary>
internal static class HaStatusFiles
{
    public static string Manager(HaStatus status, DateTimeOffset now)
    {
        var file = new JsonObject
        {
            ["master_node"] = status.Manager.Value,
            ["timestamp"] = now.ToUnixTimeSeconds(),
            ["node_status"] = Map(status.Nodes.Select(node => (node.Name.Value, (JsonNode)Word(node.State)))),
            ["node_request"] = Map(
                from node in status.Nodes
                where node.IsMaintenanceRequested
                select (node.Name.Value, (JsonNode)new JsonObject { ["maintenance"] = 1 })),
            ["service_status"] = Map(status.Guests.Select(guest => ($"{guest.Id}", Service(guest)))),
        };
        if (status.Disarming is { } disarming)
        {
            file["disarm"] = new JsonObject
            {
                ["mode"] = disarming.FreezesGuests ? "freeze" : "ignore",
                ["state"] = disarming.IsComplete ? "disarmed" : "disarming",
            };
        }

        return file.ToJsonString();
    }

    public static string Agent(HaNode node, DateTimeOffset now) => new JsonObject
    {
        ["timestamp"] = now.ToUnixTimeSeconds(),
        ["state"] = node.Agent switch
        {
            HaAgentMode.Maintenance => "maintenance",
            HaAgentMode.Disarm => "wait_for_agent_lock",
            _ => "active",
        },
        ["mode"] = Mode(node),
        ["results"] = new JsonObject(),
    }.ToJsonString();

    // The HA panel shows an unknown mode as it is, and no other free text: "pve1 (active, AkkaHa mode, ...)". Proxmox
    // acts only on the other modes, and monitoring tools find the first word that they expect.
    private static string Mode(HaNode node) => node switch
    {
        { Agent: HaAgentMode.Active, Unprotected: "" } => "active, AkkaHa",
        { Agent: HaAgentMode.Active } => $"active, UNPROTECTED {node.Unprotected}, AkkaHa",
        _ => Word(node.Agent!.Value),
    };

    private static JsonNode Service(HaGuest guest)
    {
        // Without a uid, a stock manager that takes over would never restart the guest.
        var service = new JsonObject
        {
            ["node"] = guest.Node.Value,
            ["state"] = Word(guest.State),
            ["uid"] = FormattableString.Invariant($"akkaha-{guest.Id.Number}-{guest.Order}"),
        };
        if (guest.IsRunning)
            service["running"] = 1;
        if (guest.Target is { } target)
            service["target"] = target.Value;
        return service;
    }

    private static JsonObject Map(IEnumerable<(string Key, JsonNode Value)> entries) =>
        new(entries.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value)));

    private static string Word(Enum value) => JsonNamingPolicy.SnakeCaseLower.ConvertName(value.ToString());
}
