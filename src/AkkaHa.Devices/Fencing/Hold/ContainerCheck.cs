using System.Globalization;
using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>Whether a container can be held, judging by its NICs, mounts and open files.</summary>
internal static class ContainerCheck
{
    public static HoldCheck Of(HostContainer container)
    {
        try
        {
            var processes = container.Processes().ConvertAll(process => process.Id);
            if ((OfProcesses(container, processes) ?? OfNetwork(processes)) is { } obstacle)
                return new(obstacle, [], UsesCeph: false);
            return HoldCheck.Of(Writes(processes));
        }
        catch (IOException e)
        {
            // It may be exiting, which must not cost the other guests their hold.
            return new($"it cannot be inspected: {e.Message.TrimEnd('.')}", [], UsesCeph: false);
        }
    }

    /// <summary>Whether all its processes are in or below its inner cgroup.</summary>
    public static bool IsConfined(HostContainer container) =>
        ProxmoxHost.Lines(container.Group + "/cgroup.procs") is []
        && ProcFs.OrDefault(() => Directory.GetDirectories(container.Group)) is { } groups
        && groups.All(group => group == container.InnerGroup || ProxmoxProcesses.Below(group) is []);

    private static string? OfProcesses(HostContainer container, List<int> processes) =>
        processes.Count == 0 ? "it is starting or stopping"
        : !File.Exists(container.InnerGroup + "/cgroup.freeze") || !IsConfined(container)
            ? $"not all of its processes are in {container.InnerGroup}"
        : null;

    private static string? OfNetwork(List<int> processes)
    {
        var namespaces = ByNamespace(processes, "net");
        if (namespaces.Exists(each => each.Key == ProcFs.LinkTarget("/proc/self/ns/net")))
            return "it uses the host's network";
        // In a nested namespace, an interface may lead to the container's own.
        var exits = LinksOf(processes[0]).Where(link => link is { IsVeth: false, PeerNamespace: not null })
            .Concat(namespaces.SelectMany(each => LinksOf(each.First())).Where(link => link.Kind is null));
        return exits.FirstOrDefault() is { } exit ? $"its NIC {exit.Name} has no port on the host to take down" : null;
    }

    private static List<NetworkLink> LinksOf(int pid)
    {
        List<NetworkLink>? links = null;
        NetworkNamespaces.Within(ProcFs.PathOf(pid, "ns/net"), () => links = NetworkLink.All());
        return links ?? (ProcessStat.Read(pid) is { HasMemory: true }
            ? throw new IOException($"the network namespace of the process {pid} cannot be entered")
            : []);
    }

    private static IEnumerable<WriteTarget> Writes(List<int> processes)
    {
        var host = HoldCheck.MountsOf("self");
        var storage = new ContainerStorage(host);
        List<MountEntry> own =
        [
            .. MountsOf(processes[0]),
            .. ByNamespace(processes, "mnt").Skip(1).SelectMany(MountsOfAny),
        ];
        var mounted = own.Where(ContainerStorage.MayBeWritten).DistinctBy(mount => mount.Device)
            .Select(mount => storage.Of(mount).As($"its mount {mount.Mount.Point}"));
        var ids = own.Select(mount => mount.Mount.Id).ToHashSet();
        return mounted.Concat(processes.SelectMany(pid => OpenFile.Of(pid)).Select(OfFile));

        WriteTarget OfFile(OpenFile file)
        {
            if (HoldCheck.OfHostDevice(file) is { } obstacle)
                return new(obstacle);
            if (!file.IsWritten || !OpenFile.MayBeDisk(file.Path) || FileNumbers.Of(file.Link) is not { } numbers)
                return default;
            var target = numbers.Device is { } device ? storage.OfDevice(device.ToString())
                : file.MountId is not { } id || ids.Contains(id) ? default
                // It was inherited from another mount namespace, or its mount was detached.
                : own.Concat(host).FirstOrDefault(mount => mount.Device == numbers.FileSystem.ToString()) is { } on
                    ? storage.Of(on)
                : new("on a file system that is no longer mounted");
            return target.As($"its file {file.Path}");
        }
    }

    private static List<MountEntry> MountsOf(int pid) => HoldCheck.MountsOf(pid.ToString(CultureInfo.InvariantCulture));

    private static List<MountEntry> MountsOfAny(IEnumerable<int> processes) =>
        processes.Select(pid => ProcFs.OrDefault(() => MountsOf(pid))).FirstOrDefault(found => found is not null) ?? [];

    private static List<IGrouping<string?, int>> ByNamespace(List<int> processes, string kind) =>
    [
        .. processes.GroupBy(pid => ProcFs.LinkTarget(ProcFs.PathOf(pid, $"ns/{kind}")))
            .Where(each => each.Key is not null),
    ];
}
