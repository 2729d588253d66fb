using System.Net.Sockets;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Qmp;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox.Copies;

/// <summary>A copy that runs as a plain QEMU process.</summary>
internal sealed class PausedQemu(CopyCommand copy, WatchedProcess process, Workspace workspace, TimeProvider time)
    : IPausedCopy
{
    private static readonly TimeSpan MonitorTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AgentTimeout = TimeSpan.FromSeconds(1);

    private readonly string _screen = Path.Combine(workspace.Root, "screen.png");

    public bool IsAlive => !process.HasExited;

    public (string ForQemu, string Local) ScreenFile => (_screen, _screen);

    public async Task ResumeAsync()
    {
        foreach (var link in copy.Links)
            await TryAsync("set_link", new() { ["name"] = link, ["up"] = false }).ConfigureAwait(false);
        if (!await TryAsync("cont", []).ConfigureAwait(false))
            throw new IOException("the copy's QEMU does not answer");
    }

    public async Task<bool> PingAgentAsync() => AgentAnswer.Answers
        == await GuestAgent.PingAsync(copy.AgentSocket, AgentTimeout, time, workspace.Ended).ConfigureAwait(false);

    public async Task<bool> TryAsync(string command, JsonObject arguments)
    {
        try
        {
            using var qemu = await QmpClient.ConnectAsync(copy.Monitor, MonitorTimeout, time, _ => { }, workspace.Ended)
                .ConfigureAwait(false);
            await qemu.ExecuteAsync(command, arguments, MonitorTimeout, workspace.Ended).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException or QmpException)
        {
            return false;
        }
    }
}
