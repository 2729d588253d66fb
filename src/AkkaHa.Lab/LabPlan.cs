using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Canary;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Lab.Machines;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Lab;

/// <summary>
/// What a lab is, as its folder keeps it, so that another command finds it again: which nodes on which addresses, which VMs on which disks.
/// </summary>
/// <param name="Folder">Where all of it lies.</param>
/// <param name="AddressPrefix">The first three numbers of its loopback addresses.</param>
/// <param name="NodeCount">How many nodes: pve1 and so on.</param>
/// <param name="VmCount">How many VMs: vm:100 and so on.</param>
/// <param name="HasArbiter">Whether the last node, above those counted, is an arbiter.</param>
/// <param name="UsesQemu">QEMU, or the embedded hypervisor.</param>
/// <param name="UsesIpmi">BMCs by <c>ipmi_sim</c>, or the power controller.</param>
internal sealed record LabPlan(string Folder, string AddressPrefix, int NodeCount, int VmCount, bool HasArbiter, bool UsesQemu, bool UsesIpmi)
{
    /// <summary>Whether the nodes can switch each other off, by IPMI or the power controller.</summary>
    public bool HasFenceDevices { get; init; } = true;

    /// <summary>Whether each machine that runs VMs has an emulated watchdog.</summary>
    public bool HasWatchdogs { get; init; }

    /// <summary>Names the network namespaces of its machines; null for machines in the host's own network.</summary>
    public string? NetworkName { get; init; }

    /// <summary>Whether nodes and operator know each other by certificates.</summary>
    public bool HasTls { get; init; }

    /// <summary>Whether nodes that fail again and again are quarantined.</summary>
    public bool HasQuarantine { get; init; } = true;

    /// <summary>Whether the disks are images in a Ceph cluster of its own.</summary>
    public bool UsesCeph { get; init; }

    /// <summary>With how many OSDs that cluster is created.</summary>
    public int Osds { get; init; } = 1;

    public const int RemotingPort = 4400;

    private const int PagePort = 4480;
    public const int BmcPort = 6230;
    public const int NbdPort = 10809;
    public const string Storage = "lab";

    /// <summary>Bytes per second that a migration may take; null for as fast as it goes.</summary>
    public long? MigrationBandwidth { get; init; }

    /// <summary>A file of settings that each node's own file includes; null for the defaults.</summary>
    public string? Settings { get; init; }

    /// <summary>All of them, the arbiter last.</summary>
    public IEnumerable<NodeName> Nodes => Enumerable.Range(1, NodeCount + (HasArbiter ? 1 : 0)).Select(Name);

    /// <summary>The nodes that run VMs.</summary>
    public IEnumerable<NodeName> Hosts => Enumerable.Range(1, NodeCount).Select(Name);

    public NodeName? Arbiter => HasArbiter ? Name(NodeCount + 1) : null;

    public IEnumerable<ResourceId> Vms => Enumerable.Range(100, VmCount).Select(ResourceId.Vm);

    public string MachinesFolder => Path.Combine(Folder, "machines");

    public string DiskFolder => Path.Combine(Folder, "shared");

    public string ControllerSocket => Path.Combine(Folder, "power.sock");

    public string WatchdogsPidFile => Path.Combine(Folder, "watchdogs.pid");

    public string ControllerPidFile => Path.Combine(Folder, "power-controller.pid");

    /// <summary>Whether guests write only once a second. At the canary's pace, 200 of them saturate two CPUs.</summary>
    public bool HasSlowGuests => !UsesQemu && VmCount > 50;

    public string Hypervisor => UsesQemu ? "qemu" : "embedded";

    public string FenceDevice => (HasFenceDevices, HasWatchdogs) switch
    {
        (false, true) => "none (self-fence by emulated watchdogs)",
        (false, false) => "none",
        (true, true) => $"{PowerDevice} beside emulated watchdogs",
        (true, false) => PowerDevice,
    };

    private string PowerDevice => UsesIpmi ? "ipmi (ipmi_sim)" : "exec (power controller)";

    public string Address(NodeName node) => $"{AddressPrefix}.{node.Value[3..]}";

    /// <summary>The networks of its machines, to be asked for addresses alone.</summary>
    public LabNetwork? Addresses => Network(new ToolRunner(SystemClock.Instance));

    /// <summary>Where the BMC of a node's machine answers.</summary>
    public string BmcAddress(NodeName node) => Addresses?.BmcAddress(Number(node)) ?? Address(node);

    public static int Number(NodeName node) => int.Parse(node.Value.AsSpan(3), CultureInfo.InvariantCulture);

    /// <summary>The networks of its machines; null for machines in the host's own.</summary>
    public LabNetwork? Network(IToolRunner tools) => NetworkName is { } name
        ? new LabNetwork(name, AddressPrefix[..AddressPrefix.LastIndexOf('.')], NodeCount + (HasArbiter ? 1 : 0), tools)
        : null;

    public NodeEndpoint Endpoint(NodeName node) => new(Address(node), RemotingPort) { Tls = HasTls ? Tls("operator") : null };

    /// <summary>Where a browser finds a node's page, in a lab with certificates.</summary>
    public string Page(NodeName node) => string.Create(CultureInfo.InvariantCulture, $"https://{Address(node)}:{PagePort}/");

    /// <summary>Who signs in to the pages, and the password of them all.</summary>
    public string UsersFile => Path.Combine(TlsFolder, "users");

    public string PagePasswordFile => Path.Combine(TlsFolder, "page-password");

    /// <summary>The folder of the lab's certificate authority.</summary>
    public string TlsFolder => Path.Combine(Folder, "tls");

    public TlsSettings Tls(string name) => new(Path.Combine(TlsFolder, $"{name}.p12"), null, Path.Combine(TlsFolder, "ca.pem"));

    public string MachineFolder(NodeName node) => Path.Combine(MachinesFolder, node.Value);

    public string BmcFolder(NodeName node) => Path.Combine(Folder, "bmc", node.Value);

    public string ConfigFile(NodeName node) => Path.Combine(MachineFolder(node), "node.conf");

    public string ApiSocket(NodeName node) => Path.Combine(MachineFolder(node), "api.sock");

    public string RunFolder(NodeName node) => Path.Combine(MachineFolder(node), "run");

    public string Disk(ResourceId vm) => Path.Combine(DiskFolder, vm.ToString().Replace(':', '-') + ".raw");

    /// <summary>What the VMs' hypervisors know the disk by: with networks of its own, the lab serves disks over the storage network.</summary>
    public string DiskAddress(ResourceId vm) =>
        UsesCeph ? RbdPath.Prefix + Image(vm)
        : NetworkName is null || !UsesQemu ? Disk(vm)
        : string.Create(CultureInfo.InvariantCulture, $"nbd://{AddressPrefix[..AddressPrefix.LastIndexOf('.')]}.{(int)LabLink.Storage}.{LabNetwork.StorageServer}:{NbdPort}/{vm.ToString().Replace(':', '-')}");

    /// <summary>Its Ceph cluster, which runs only if <see cref="UsesCeph"/>.</summary>
    public LabCeph Ceph => new(
        Path.Combine(Folder, "ceph"),
        Addresses?.Address(LabLink.Storage, LabNetwork.StorageServer) ?? Address(Name(1)),
        Osds);

    public RbdImage Image(ResourceId vm) => new(Ceph.Access, vm.ToString().Replace(':', '-'));

    public CanaryReport ReadCanary(ResourceId vm) => UsesCeph ? CanaryDisk.Read(Image(vm)) : CanaryDisk.Read(Disk(vm));

    public string StoragePidFile => Path.Combine(Folder, "storage.pid");

    public void Save() => File.WriteAllText(FileIn(Folder), new JsonObject
    {
        ["addressPrefix"] = AddressPrefix,
        ["nodes"] = NodeCount,
        ["vms"] = VmCount,
        ["arbiter"] = HasArbiter,
        ["qemu"] = UsesQemu,
        ["ipmi"] = UsesIpmi,
        ["migrationBandwidth"] = MigrationBandwidth,
        ["fenceDevices"] = HasFenceDevices,
        ["watchdogs"] = HasWatchdogs,
        ["network"] = NetworkName,
        ["ceph"] = UsesCeph,
        ["tls"] = HasTls,
        ["quarantine"] = HasQuarantine,
        ["settings"] = Settings,
    }.ToJsonString(StatusJson.Indented));

    public static LabPlan Load(string folder)
    {
        try
        {
            var json = JsonNode.Parse(File.ReadAllText(FileIn(folder)))!.AsObject();
            return new LabPlan(folder, (string)json["addressPrefix"]!, (int)json["nodes"]!, (int)json["vms"]!, (bool)json["arbiter"]!, (bool)json["qemu"]!, (bool)json["ipmi"]!)
            {
                MigrationBandwidth = (long?)json["migrationBandwidth"],
                HasFenceDevices = (bool)json["fenceDevices"]!,
                HasWatchdogs = (bool)json["watchdogs"]!,
                NetworkName = (string?)json["network"],
                UsesCeph = (bool?)json["ceph"] ?? false,
                HasTls = (bool?)json["tls"] ?? false,
                HasQuarantine = (bool?)json["quarantine"] ?? true,
                Settings = (string?)json["settings"],
            };
        }
        catch (Exception e) when (e is IOException or JsonException or NullReferenceException or InvalidOperationException or UnauthorizedAccessException)
        {
            throw new LabException($"There is no lab in {folder}: {e.Message} Start one with 'akkaha lab up --folder {folder}'.");
        }
    }

    private static NodeName Name(int number) => new(string.Create(CultureInfo.InvariantCulture, $"pve{number}"));

    private static string FileIn(string folder) => Path.Combine(folder, "lab.json");
}
