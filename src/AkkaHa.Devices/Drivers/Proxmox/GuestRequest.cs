using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>An operation for the <see cref="ProxmoxHelper"/>.</summary>
/// <param name="Id">The guest, whose configuration must be on the helper's node.</param>
/// <param name="Verb"><c>start</c>, <c>shutdown</c>, <c>stop</c> or <c>migrate</c>.</param>
/// <param name="Options">The parameters of Proxmox's API, each as <c>NAME=VALUE</c>.</param>
/// <param name="Timeout">After this, the operation is killed.</param>
internal sealed record GuestRequest(ResourceId Id, string Verb, string[] Options, TimeSpan Timeout)
{
    public string[] Words => [Id.Kind == ResourceKind.Vm ? "vm" : "ct", Verb, ProxmoxHost.Vmid(Id), .. Options];

    public static string TimeoutOption(TimeSpan timeout) =>
        FormattableString.Invariant($"timeout={Math.Ceiling(timeout.TotalSeconds)}");
}
