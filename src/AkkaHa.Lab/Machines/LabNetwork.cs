using System.Globalization;
using System.Text;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Lab.Machines;

/// <summary>The networks of a lab. Each has its own switch.</summary>
public enum LabLink
{
    /// <summary>The first cluster link, which carries Akka.Remote.</summary>
    Cluster = 1,

    /// <summary>Disks and migrations.</summary>
    Storage = 2,

    /// <summary>The second cluster link.</summary>
    Second = 3,
}

/// <summary>One-way packet loss between lab machines.</summary>
/// <param name="Link">The affected network.</param>
/// <param name="From">The senders, by number.</param>
/// <param name="To">The receivers, by number.</param>
/// <param name="LossPercent">The share of packets dropped; 100 cuts the link.</param>
public sealed record LinkFault(
    LabLink Link, IReadOnlyCollection<int> From, IReadOnlyCollection<int> To, int LossPercent = 100);

/// <summary>
/// Gives each machine a network namespace, connected to switches in another namespace. The host's own network only
/// gains one interface, through which it reaches the lab. Needs root, <c>ip</c> and <c>nft</c>.
/// </summary>
/// <param name="name">A unique name for the lab's namespaces and interface; at most eight letters and digits.</param>
/// <param name="prefix">The first two octets of its addresses, such as <c>10.77</c>.</param>
/// <param name="machines">The number of machines.</param>
/// <param name="tools">Runs the tools.</param>
public sealed class LabNetwork(string name, string prefix, int machines, IToolRunner tools)
{
    /// <summary>The last octet of the host's own address in the lab.</summary>
    public const int Observer = 254;

    // The BMCs' addresses are on the host's interface in the cluster network, so faults between machines spare them.
    private const int FirstBmc = 100;

    /// <summary>The last octet of the storage server's address.</summary>
    public const int StorageServer = 253;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    // Lab machines use the same nftables rules for remoting as the package.
    private static readonly string Rules = ReadRules();
    private static readonly LabLink[] Links = [LabLink.Cluster, LabLink.Storage, LabLink.Second];

    private string Switches => name + "sw";

    private string Storage => name + "st";

    /// <summary>The address of a machine on a network.</summary>
    public string Address(LabLink link, int machine) =>
        string.Create(CultureInfo.InvariantCulture, $"{prefix}.{(int)link}.{machine}");

    /// <summary>The address of a machine's BMC.</summary>
    public string BmcAddress(int machine) => Address(LabLink.Cluster, FirstBmc + machine);

    /// <summary>A network in CIDR notation, such as <c>10.77.2.0/24</c>.</summary>
    public string Network(LabLink link) => string.Create(CultureInfo.InvariantCulture, $"{prefix}.{(int)link}.0/24");

    /// <summary>The command prefix that enters a machine's network namespace.</summary>
    public IReadOnlyList<string> CommandPrefix(int machine) => ["nsenter", $"--net=/run/netns/{Machine(machine)}"];

    /// <summary>The command prefix that enters the storage server's network namespace.</summary>
    public IReadOnlyList<string> StorageCommandPrefix => ["nsenter", $"--net=/run/netns/{Storage}"];

    /// <summary>Why this host cannot create such networks; null if it can.</summary>
    public static async Task<string?> ObstacleAsync(IToolRunner tools, CancellationToken cancellationToken = default)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
            return "Network namespaces need Linux and root.";
        var probe = new LabNetwork(
            string.Create(CultureInfo.InvariantCulture, $"ah{Environment.ProcessId % 1_000_000}"), "10.127", 1, tools);
        try
        {
            await probe.CreateAsync(cancellationToken).ConfigureAwait(false);
            await probe.ApplyAsync([new LinkFault(LabLink.Cluster, [1], [1], 50)], cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is ToolMissingException or InvalidOperationException)
        {
            return $"Network namespaces (ip of iproute2, nft of nftables) are not usable here: {e.Message}";
        }
        finally
        {
            await probe.RemoveAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Creates the switches, the storage server's namespace and the host's interface. Machines are plugged in at
    /// power-on.
    /// </summary>
    /// <exception cref="InvalidOperationException">A tool failed.</exception>
    public async Task CreateAsync(CancellationToken cancellationToken = default)
    {
        var script = new StringBuilder($"ip netns add {Switches}\n");
        foreach (var link in Links)
        {
            script.Append(
                CultureInfo.InvariantCulture,
                $"ip -n {Switches} link add {Bridge(link)} type bridge; ip -n {Switches} link set {Bridge(link)} up\n");
        }
        script.Append(CultureInfo.InvariantCulture, $"""
            ip link add {name} type veth peer name {Port(LabLink.Cluster, 0)} netns {Switches}
            ip -n {Switches} link set {Port(LabLink.Cluster, 0)} master {Bridge(LabLink.Cluster)} up
            ip addr add {Address(LabLink.Cluster, Observer)}/24 dev {name}; ip link set {name} up
            ip netns add {Storage}; ip -n {Storage} link set lo up
            ip link add eth0 netns {Storage} type veth peer name {Port(LabLink.Storage, 0)} netns {Switches}
            ip -n {Switches} link set {Port(LabLink.Storage, 0)} master {Bridge(LabLink.Storage)} up
            ip -n {Storage} addr add {Address(LabLink.Storage, StorageServer)}/24 dev eth0; ip -n {Storage} link set eth0 up

            """);
        for (var machine = 1; machine <= machines; machine++)
            script.Append(CultureInfo.InvariantCulture, $"ip addr add {BmcAddress(machine)}/32 dev {name}\n");
        await RunAsync("sh", ["-e"], script.ToString(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives the host an interface in the storage network too. It disappears with the switches.</summary>
    internal Task ObserveStorageAsync(CancellationToken cancellationToken)
    {
        var script = $"""
            ip link add {name}s type veth peer name {Port(LabLink.Storage, Observer)} netns {Switches}
            ip -n {Switches} link set {Port(LabLink.Storage, Observer)} master {Bridge(LabLink.Storage)} up
            ip addr add {Address(LabLink.Storage, Observer)}/24 dev {name}s; ip link set {name}s up
            """;
        return RunAsync("sh", ["-e"], script, cancellationToken);
    }

    /// <summary>Shell commands that plug a machine in. Each boot gets a new network namespace.</summary>
    public string PlugScript(int machine)
    {
        var script = new StringBuilder(UnplugScript(machine));
        script.Append(CultureInfo.InvariantCulture, $"ip netns add {Machine(machine)}; ip -n {Machine(machine)} link set lo up\n");
        foreach (var link in Links)
        {
            var device = Device(link);
            script.Append(CultureInfo.InvariantCulture, $"""
                ip link add {device} netns {Machine(machine)} type veth peer name {Port(link, machine)} netns {Switches}
                ip -n {Switches} link set {Port(link, machine)} master {Bridge(link)} up
                ip -n {Machine(machine)} addr add {Address(link, machine)}/24 dev {device}; ip -n {Machine(machine)} link set {device} up

                """);
        }

        script.Append(CultureInfo.InvariantCulture, $"ip netns exec {Machine(machine)} nft '{Rules}'\n");
        return script.ToString();
    }

    /// <summary>
    /// Shell commands that unplug a machine, so that packets still queued in the kernel are lost, as in a power cut.
    /// </summary>
    public string UnplugScript(int machine)
    {
        var script = new StringBuilder();
        foreach (var link in Links)
            script.Append(CultureInfo.InvariantCulture, $"ip -n {Switches} link del {Port(link, machine)} 2> /dev/null\n");
        script.Append(CultureInfo.InvariantCulture, $"ip netns del {Machine(machine)} 2> /dev/null\n");
        return script.ToString();
    }

    /// <summary>Plugs a machine in without powering it on.</summary>
    public Task PlugAsync(int machine, CancellationToken cancellationToken = default) =>
        RunAsync("sh", [], PlugScript(machine), cancellationToken);

    /// <summary>Replaces the active faults. An empty list restores the networks.</summary>
    public Task ApplyAsync(IReadOnlyCollection<LinkFault> faults, CancellationToken cancellationToken = default)
    {
        var rules = new StringBuilder(
            "add table bridge faults\ndelete table bridge faults\ntable bridge faults {\n  chain forwarded {\n    type filter hook forward priority 0\n");
        foreach (var fault in faults)
        {
            var share = fault.LossPercent >= 100
                ? ""
                : string.Create(CultureInfo.InvariantCulture, $"numgen random mod 100 < {fault.LossPercent} ");
            rules.Append(
                CultureInfo.InvariantCulture,
                $"    iifname {{ {Ports(fault.Link, fault.From)} }} oifname {{ {Ports(fault.Link, fault.To)} }} {share}drop\n");
        }

        rules.Append("  }\n}\n");
        return RunAsync("nsenter", [$"--net=/run/netns/{Switches}", "nft", "-f", "-"], rules.ToString(), cancellationToken);
    }

    /// <summary>Unplugs or reconnects one of a machine's cables. The machine sees the carrier change.</summary>
    public Task SetCarrierAsync(LabLink link, int machine, bool up, CancellationToken cancellationToken = default) =>
        RunAsync("ip", ["-n", Switches, "link", "set", Port(link, machine), up ? "up" : "down"], "", cancellationToken);

    /// <summary>Removes the networks. Ignores parts that are already gone.</summary>
    public async Task RemoveAsync()
    {
        var script = new StringBuilder();
        for (var machine = 1; machine <= machines; machine++)
            script.Append(UnplugScript(machine));
        script.Append(
            CultureInfo.InvariantCulture,
            $"ip link del {name} 2> /dev/null; ip netns del {Storage} 2> /dev/null; ip netns del {Switches} 2> /dev/null; true\n");
        await RunAsync("sh", [], script.ToString(), CancellationToken.None).ConfigureAwait(false);
    }

    private static string ReadRules()
    {
        using var reader = new StreamReader(typeof(LabNetwork).Assembly.GetManifestResourceStream("remoting.nft")!);
        return string.Join('\n', reader.ReadToEnd().Split('\n').Where(line => !line.StartsWith('#')));
    }

    private static string Device(LabLink link) =>
        link switch { LabLink.Cluster => "eth0", LabLink.Storage => "eth1", _ => "eth2" };

    private static string Bridge(LabLink link) => string.Create(CultureInfo.InvariantCulture, $"br{(int)link}");

    private static string Port(LabLink link, int machine) =>
        string.Create(CultureInfo.InvariantCulture, $"p{(int)link}x{machine}");

    private static string Ports(LabLink link, IEnumerable<int> machines) =>
        string.Join(", ", machines.Select(machine => $"\"{Port(link, machine)}\""));

    private string Machine(int machine) => string.Create(CultureInfo.InvariantCulture, $"{name}m{machine}");

    private async Task RunAsync(
        string program, IReadOnlyList<string> arguments, string input, CancellationToken cancellationToken)
    {
        var command = new ToolCommand(program, arguments, Timeout) { Input = input };
        var result = await tools.RunAsync(command, cancellationToken).ConfigureAwait(false);
        if (!result.Succeeded)
        {
            throw new InvalidOperationException(
                $"The lab's network {name}: '{program} {string.Join(' ', arguments)}' failed: {result.LastWords}");
        }
    }
}
