using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Lab.Machines;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Lab;

/// <summary>A lab's nodes, addresses, VMs and disks. It is saved in the lab's directory for later commands.</summary>
/// <param name="DirectoryPath">The directory with all of the lab's files.</param>
/// <param name="AddressPrefix">The first three octets of the nodes' addresses.</param>
/// <param name="NodeCount">The number of nodes without the arbiter, named from pve1.</param>
/// <param name="VmCount">The number of VMs, named from vm:100.</param>
/// <param name="HasArbiter">Whether there is an additional node that only votes.</param>
/// <param name="UsesQemu">True for QEMU, false for the embedded hypervisor.</param>
/// <param name="UsesIpmi">True for <c>ipmi_sim</c> BMCs, false for the power controller.</param>
internal sealed record LabPlan(
    string DirectoryPath, string AddressPrefix, int NodeCount, int VmCount, bool HasArbiter, bool UsesQemu, bool UsesIpmi)
{
    /// <summary>Whether the nodes can power each other off, by IPMI or the power controller.</summary>
    public bool HasFenceDevices { get; init; } = true;

    /// <summary>Whether simulated Redfish BMCs replace the power controller.</summary>
    public bool UsesRedfish { get; init; }

    /// <summary>Whether simulated smart plugs replace the power controller.</summary>
    public bool UsesPlugs { get; init; }

    /// <summary>Whether each machine that runs VMs has an emulated watchdog.</summary>
    public bool HasWatchdogs { get; init; }

    /// <summary>The prefix of the network namespaces' names; null if the machines use the host's network.</summary>
    public string? NetworkName { get; init; }

    /// <summary>Whether nodes and operator authenticate with certificates.</summary>
    public bool HasTls { get; init; }

    public bool HasQuarantine { get; init; } = true;

    /// <inheritdoc cref="LabOptions.LeavesFencedOff" />
    public bool LeavesFencedOff { get; init; }

    /// <summary>Whether the disks are images in the lab's own Ceph cluster.</summary>
    public bool UsesCeph { get; init; }

    /// <summary>The number of OSDs that the Ceph cluster is created with.</summary>
    public int Osds { get; init; } = 1;

    public const int RemotingPort = 4400;

    private const int PagePort = 4480;
    public const int BmcPort = 6230;
    public const int NbdPort = 10809;
    public const string Storage = "lab";

    /// <summary>In bytes per second; null for no limit.</summary>
    public long? MigrationBandwidth { get; init; }

    /// <summary>A settings file that every node includes; null for the defaults.</summary>
    public string? Settings { get; init; }

    /// <summary>All nodes, with the arbiter last.</summary>
    public IEnumerable<NodeName> Nodes => Enumerable.Range(1, NodeCount + (HasArbiter ? 1 : 0)).Select(Name);

    public IEnumerable<NodeName> Hosts => Enumerable.Range(1, NodeCount).Select(Name);

    public NodeName? Arbiter => HasArbiter ? Name(NodeCount + 1) : null;

    public IEnumerable<ResourceId> Vms => Enumerable.Range(100, VmCount).Select(ResourceId.Vm);

    public string MachinesDirectory => Path.Combine(DirectoryPath, "machines");

    public string DiskDirectory => Path.Combine(DirectoryPath, "shared");

    public string ControllerSocket => Path.Combine(DirectoryPath, "power.sock");

    public string WatchdogsPidFile => Path.Combine(DirectoryPath, "watchdogs.pid");

    public string ControllerPidFile => Path.Combine(DirectoryPath, "power-controller.pid");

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

    private string PowerDevice =>
        UsesIpmi ? "ipmi (ipmi_sim)"
        : UsesRedfish ? "redfish (simulated)"
        : UsesPlugs ? "shelly and tasmota (simulated)"
        : "exec (power controller)";

    public string Address(NodeName node) => $"{AddressPrefix}.{node.Value[3..]}";

    /// <summary>The machines' networks, only for looking up addresses.</summary>
    public LabNetwork? Addresses => Network(new ToolRunner(SystemClock.Instance));

    public string BmcAddress(NodeName node) => Addresses?.BmcAddress(Number(node)) ?? Address(node);

    public static int Number(NodeName node) => int.Parse(node.Value.AsSpan(3), CultureInfo.InvariantCulture);

    /// <summary>The machines' networks; null if they use the host's.</summary>
    public LabNetwork? Network(IToolRunner tools) => NetworkName is { } name
        ? new LabNetwork(name, AddressPrefix[..AddressPrefix.LastIndexOf('.')], NodeCount + (HasArbiter ? 1 : 0), tools)
        : null;

    public NodeEndpoint Endpoint(NodeName node) =>
        new(Address(node), RemotingPort) { Tls = HasTls ? Tls("lab") : null };

    public string Page(NodeName node) => string.Create(CultureInfo.InvariantCulture, $"https://{Address(node)}:{PagePort}/");

    /// <summary>The users of the web pages. They share the password in <see cref="PagePasswordFile"/>.</summary>
    public string UsersFile => Path.Combine(TlsDirectory, "users");

    public string PagePasswordFile => Path.Combine(TlsDirectory, "page-password");

    public string TlsDirectory => Path.Combine(DirectoryPath, "tls");

    public TlsSettings Tls(string name) => new(Path.Combine(TlsDirectory, $"{name}.p12"), null, Path.Combine(TlsDirectory, "ca.pem"));

    public string MachineDirectory(NodeName node) => Path.Combine(MachinesDirectory, node.Value);

    public string BmcDirectory(NodeName node) => Path.Combine(DirectoryPath, "bmc", node.Value);

    /// <summary>A machine's BMC. It gets a new password unless its directory has one.</summary>
    public BmcSettings Bmc(NodeName node) =>
        new(node.Value, BmcDirectory(node), BmcPort, Path.Combine(MachineDirectory(node), "power.sh"))
        {
            Address = BmcAddress(node),
            Password = File.Exists(BmcPasswordFile(node))
                ? File.ReadAllText(BmcPasswordFile(node)).Trim()
                : RandomNumberGenerator.GetHexString(16, lowercase: true),
        };

    public string BmcPasswordFile(NodeName node) => Path.Combine(BmcDirectory(node), "password");

    public string ConfigFile(NodeName node) => Path.Combine(MachineDirectory(node), "node.conf");

    public string ApiSocket(NodeName node) => Path.Combine(MachineDirectory(node), "api.sock");

    public string RunDirectory(NodeName node) => Path.Combine(MachineDirectory(node), "run");

    public string Disk(ResourceId vm) => Path.Combine(DiskDirectory, vm.ToString().Replace(':', '-') + ".raw");

    /// <summary>
    /// The disk's name for the hypervisor. With namespaces, QEMU reaches it over the storage network.
    /// </summary>
    public string DiskAddress(ResourceId vm) =>
        UsesCeph ? RbdPath.Prefix + Image(vm)
        : NetworkName is null || !UsesQemu ? Disk(vm)
        : string.Create(
            CultureInfo.InvariantCulture,
            $"nbd://{AddressPrefix[..AddressPrefix.LastIndexOf('.')]}.{(int)LabLink.Storage}.{LabNetwork.StorageServer}:{NbdPort}/{vm.ToString().Replace(':', '-')}");

    /// <summary>The lab's Ceph cluster, which runs only if <see cref="UsesCeph"/> is set.</summary>
    public LabCeph Ceph => new(
        Path.Combine(DirectoryPath, "ceph"),
        Addresses?.Address(LabLink.Storage, LabNetwork.StorageServer) ?? Address(Name(1)),
        Osds);

    public RbdImage Image(ResourceId vm) => new(Ceph.Access, vm.ToString().Replace(':', '-'));

    public CanaryReport ReadCanary(ResourceId vm) => UsesCeph ? CanaryDisk.Read(Image(vm)) : CanaryDisk.Read(Disk(vm));

    public string StoragePidFile => Path.Combine(DirectoryPath, "storage.pid");

    public void Save() => File.WriteAllText(FileIn(DirectoryPath), new JsonObject
    {
        ["addressPrefix"] = AddressPrefix,
        ["nodes"] = NodeCount,
        ["vms"] = VmCount,
        ["arbiter"] = HasArbiter,
        ["qemu"] = UsesQemu,
        ["ipmi"] = UsesIpmi,
        ["redfish"] = UsesRedfish,
        ["plugs"] = UsesPlugs,
        ["migrationBandwidth"] = MigrationBandwidth,
        ["fenceDevices"] = HasFenceDevices,
        ["watchdogs"] = HasWatchdogs,
        ["network"] = NetworkName,
        ["ceph"] = UsesCeph,
        ["tls"] = HasTls,
        ["quarantine"] = HasQuarantine,
        ["settings"] = Settings,
    }.ToJsonString(new() { WriteIndented = true }));

    public static LabPlan Load(string directory)
    {
        try
        {
            var json = JsonNode.Parse(File.ReadAllText(FileIn(directory)))!.AsObject();
            return new LabPlan(
                directory, (string)json["addressPrefix"]!, (int)json["nodes"]!, (int)json["vms"]!, (bool)json["arbiter"]!,
                (bool)json["qemu"]!, (bool)json["ipmi"]!)
            {
                MigrationBandwidth = (long?)json["migrationBandwidth"],
                HasFenceDevices = (bool)json["fenceDevices"]!,
                HasWatchdogs = (bool)json["watchdogs"]!,
                NetworkName = (string?)json["network"],
                UsesRedfish = (bool?)json["redfish"] ?? false,
                UsesPlugs = (bool?)json["plugs"] ?? false,
                UsesCeph = (bool?)json["ceph"] ?? false,
                HasTls = (bool?)json["tls"] ?? false,
                HasQuarantine = (bool?)json["quarantine"] ?? true,
                Settings = (string?)json["settings"],
            };
        }
        catch (Exception e) when (e is IOException or JsonException or NullReferenceException
            or InvalidOperationException or UnauthorizedAccessException)
        {
            throw new LabException($"There is no lab in {directory}: {e.Message} Start one with 'akkaha lab up --folder {directory}'.");
        }
    }

    private static NodeName Name(int number) => new(string.Create(CultureInfo.InvariantCulture, $"pve{number}"));

    private static string FileIn(string directory) => Path.Combine(directory, "lab.json");
}
