using AkkaHa.Devices.Guard;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Guard;

/// <summary>The start guard that a node's settings call for.</summary>
internal static class NodeGuard
{
    public static GuardFiles Files(NodeSettings settings) =>
        new(Path.GetFullPath(settings.DataDirectory), Path.GetFullPath(settings.Hypervisor.RunDirectory));

    /// <summary>Whether the node runs guests with the system's libvirt, whose hooks root controls.</summary>
    public static bool Applies(NodeSettings settings) =>
        !settings.Self.IsArbiter && settings.Hypervisor.Type == "libvirt"
        && new Uri(settings.Hypervisor.LibvirtUri).AbsolutePath == "/system";

    public static LibvirtHook Hook(NodeSettings settings, TimeProvider time) =>
        new(Files(settings), settings.Hypervisor.LibvirtUri, new ToolRunner(time));
}
