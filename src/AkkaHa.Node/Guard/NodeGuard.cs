using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Guard;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Guard;

/// <summary>The start guard that a node's settings call for.</summary>
internal static class NodeGuard
{
    public static GuardFiles Files(NodeSettings settings) =>
        new(Path.GetFullPath(settings.DataDirectory), Path.GetFullPath(settings.Hypervisor.RunDirectory));

    /// <summary>
    /// Whether the node uses the system's libvirt. The guard's list includes the default driver's guests, so that
    /// driver must offer no way to start them that bypasses the hook.
    /// </summary>
    public static bool Applies(NodeSettings settings) =>
        !settings.Self.IsArbiter && settings.Hypervisor.Has("libvirt")
        && settings.Hypervisor.Type is "libvirt" or "qemu"
        && new Uri(settings.Hypervisor.LibvirtUri).AbsolutePath == "/system";

    public static bool IsProxmox(NodeSettings settings) =>
        !settings.Self.IsArbiter && settings.Hypervisor.Has(DriverDefinition.Proxmox);

    /// <summary>The hook that the daemon serves; null if the node has none.</summary>
    public static IGuardHook? Served(NodeSettings settings, TimeProvider time) =>
        IsProxmox(settings) ? Hookscript(settings, time) : Applies(settings) ? Hook(settings, time) : null;

    public static ProxmoxHook Hookscript(NodeSettings settings, TimeProvider time) =>
        new(new ProxmoxHost(), Files(settings), Path.Combine(AppContext.BaseDirectory, "akkaha"), new ToolRunner(time))
        {
            IsInstalled = settings.Hypervisor.ProxmoxHookscript,
        };

    public static LibvirtHook Hook(NodeSettings settings, TimeProvider time) =>
        new(Files(settings), settings.Hypervisor.LibvirtUri, new ToolRunner(time));
}
