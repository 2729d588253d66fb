using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// A container's systemd unit. A reboot from inside has no task and passes no hookscript: the unit restarts itself, and
/// for seconds the container has no process.
/// </summary>
internal sealed class ContainerUnit(ProxmoxCluster cluster, ResourceId id)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly string[] IdleLines = ["", "Job=", "ActiveState=inactive", "ActiveState=failed"];

    /// <summary>Whether it is cleaning up after the container, or may start it again.</summary>
    public async Task<bool> IsBusyAsync()
    {
        var unit = ProxmoxHost.UnitOf(id);
        var debug = unit.Replace("@", "-debug@", StringComparison.Ordinal);
        var result = await SystemctlAsync(["show", "--property=ActiveState,Job", unit, debug]).ConfigureAwait(false);
        return result is { Succeeded: true }
            ? result.Output.Split('\n').Except(IdleLines).Any()
            : cluster.Host.IsUnitActive(id);
    }

    /// <summary>Withdraws a queued restart, and keeps the unit's stop script from queuing another.</summary>
    public Task PreventRestartAsync() =>
        SystemctlAsync(["stop", "--no-block", "--job-mode=replace-irreversibly", ProxmoxHost.UnitOf(id)]);

    private async Task<ToolResult?> SystemctlAsync(string[] arguments)
    {
        if (id.Kind != ResourceKind.Ct)
            return null;
        try
        {
            var command = new ToolCommand(cluster.Host.Systemctl, arguments, Timeout);
            return await cluster.Tools.RunAsync(command).ConfigureAwait(false);
        }
        catch (ToolMissingException)
        {
            return null;
        }
    }
}
