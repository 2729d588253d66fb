using System.Text.Json.Nodes;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Cli.Commands.Proxmox;

/// <summary>The state that Proxmox's own CRM leaves behind, or finds when it returns.</summary>
internal sealed class StockManager(ProxmoxHost host)
{
    private string StatusFile => host.Etc + "/ha/manager_status";

    private JsonObject Status =>
        string.Concat(ProxmoxHost.Lines(StatusFile)) is [_, ..] text ? JsonNode.Parse(text) as JsonObject ?? [] : [];

    /// <summary>What it must finish before it is stopped; null if nothing.</summary>
    public string? Obstacle => Status["disarm"] is not null
        ? "Proxmox's HA is disarmed. Run: ha-manager crm-command arm-ha"
        : (from service in Status["service_status"] as JsonObject ?? []
           let state = (string?)service.Value?["state"]
           where state is not ("started" or "stopped" or "freeze")
           select $"{service.Key} is in the state '{state}'. See: ha-manager status").FirstOrDefault();

    public List<string> NodesInMaintenance =>
    [
        .. from request in Status["node_request"] as JsonObject ?? []
           where request.Value?["maintenance"]?.ToString() is not (null or "0")
           select request.Key,
    ];

    /// <summary>Drops the requests that have piled up while no manager was running.</summary>
    public void ForgetRequests()
    {
        if (ProxmoxHost.Lines(host.Etc + "/ha/crm_commands").Length > 0)
            AtomicFile.Write(host.Etc + "/ha/crm_commands", "", FileStyle.Pmxcfs);
    }

    /// <summary>Makes it find each guest anew, where its configuration is.</summary>
    public void ForgetGuests()
    {
        var status = Status;
        if (status.Remove("service_status"))
            AtomicFile.Write(StatusFile, status.ToJsonString(), FileStyle.Pmxcfs);
    }
}
