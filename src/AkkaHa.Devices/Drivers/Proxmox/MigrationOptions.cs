using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// The parameters of a migration. The options of a user's request wait in pmxcfs, from the CRM that takes the request
/// to the node that migrates the guest. Every call goes to pmxcfs, and may block or throw.
/// </summary>
internal sealed class MigrationOptions(ProxmoxHost host, TimeProvider time)
{
    public const string Conntrack = "with-conntrack-state";

    // A request that was refused leaves its file, which must not apply to a move of another day.
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(1);

    /// <summary>
    /// What Proxmox's own HA passes. With <c>force</c>, QEMU decides whether a VM's local devices allow the move.
    /// </summary>
    public static string[] Usual(ResourceId id, string target) =>
        id.Kind == ResourceKind.Vm ? [$"target={target}", "force=1", "with-local-disks=1"] : [$"target={target}"];

    public void Keep(HaRequest.Move request)
    {
        var path = PathOf(request.Id);
        if (!request.Options.IsEmpty)
            AtomicFile.Write(path, string.Join('\n', [request.Target.Value, .. request.Options]), FileStyle.Pmxcfs);
        else if (File.Exists(path))
            File.Delete(path);
    }

    /// <summary>The options of the last request, if it named this target. They are returned only once.</summary>
    public string[] Take(ResourceId id, string target)
    {
        var path = PathOf(id);
        if (ProxmoxHost.Lines(path) is not [var node, .. var options])
            return [];
        var applies = node == target && time.GetUtcNow() - File.GetLastWriteTimeUtc(path) < MaxAge;
        File.Delete(path);
        return applies ? options : [];
    }

    private string PathOf(ResourceId id) => $"{host.Etc}/ha/akkaha-migration-{ProxmoxHost.Vmid(id)}";
}
