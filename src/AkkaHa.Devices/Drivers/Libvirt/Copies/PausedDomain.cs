using System.Text.Json.Nodes;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Rehearsals;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>A copy that runs as a transient domain.</summary>
internal sealed class PausedDomain(
    string name, Guid uuid, RehearsalVirsh virsh, LibvirtFiles files, Func<int?> processId) : IPausedCopy
{
    private readonly string _screen = $"{files.PrivateDirectory(name)}/screen.png";

    public bool IsAlive => processId() is not null;

    public (string ForQemu, string Local) ScreenFile => (_screen, files.Local(_screen));

    public Task ResumeAsync() => virsh.Client.RunAsync(["resume", $"{uuid}"]);

    public Task<bool> PingAgentAsync() => SucceedsAsync("qemu-agent-command", new() { ["execute"] = "guest-ping" });

    public Task<bool> TryAsync(string command, JsonObject arguments) =>
        SucceedsAsync("qemu-monitor-command", new() { ["execute"] = command, ["arguments"] = arguments });

    private async Task<bool> SucceedsAsync(string channel, JsonObject command) =>
        await virsh.Client.TryAsync([channel, $"{uuid}", command.ToJsonString()]).ConfigureAwait(false)
            is { Problem: null };
}
