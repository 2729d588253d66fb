using System.CommandLine;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Node.Embedding;

namespace AkkaHa.Cli.Setup;

/// <summary>The options of <c>akkaha setup</c>.</summary>
internal sealed class SetupOptions
{
    public SetupOptions() => Hypervisor.AcceptOnlyFromAmong([.. Drivers.Select(driver => driver.Name)]);

    public static List<DriverType> Drivers => [.. Plugins.BuiltIn.Drivers.Where(driver => driver.Setup.IsOffered)];

    public Option<string[]> Nodes { get; } =
        List("--nodes", "All node names and addresses: pve1=10.0.0.1,pve2=10.0.0.2,pve3=10.0.0.3.");

    public Option<string?> Arbiter { get; } = new("--arbiter")
    {
        Description = "A node that votes but runs no guests, as the third vote for two hypervisors.",
    };

    public Option<string?> Name { get; } = new("--name") { Description = "This host's node name. Default: its host name." };

    public Option<string?> Hypervisor { get; } = new("--hypervisor")
    {
        Description = "qemu, libvirt or proxmox. Default: the one that runs on this host.",
    };

    public Option<bool> Softdog { get; } = new("--softdog")
    {
        Description =
            "Fail over on softdog's timeout, as Proxmox does. A kernel that hangs in part can then run a guest twice.",
    };

    public Option<bool> VirtualHost { get; } = new("--virtual-host")
    {
        Description = "Trust the watchdog of a host that is a VM. If that VM is ever paused, a guest can run twice.",
    };

    public Option<string[]> Storages { get; } = List(
        "--storage",
        "A name and a shared directory, Ceph pool, volume group or LUN: nfs=/mnt/vm, "
        + "ceph=rbd:POOL:id=USER, san=lvm:GROUP, disk=lun:DEVICE; or none. Default: all that this host has.");

    public Option<string[]> Bmcs { get; } = List(
        "--bmc",
        "The address of each node's BMC, with Redfish or IPMI, or of its smart plug: pve1=10.0.1.1, "
        + "pve2=shelly:10.0.1.2, pve3=tasmota:10.0.1.3. In a running cluster, this adds them.");

    public Option<string> BmcUser { get; } = new("--bmc-user")
    {
        Description = "The BMC user name.",
        DefaultValueFactory = _ => "fence",
    };

    public Option<FileInfo?> BmcPassword { get; } =
        new("--bmc-password-file") { Description = "A file with the password of the BMCs or plugs." };

    public Option<string[]> Alerts { get; } =
        List("--alerts", "Where to send alerts: mail addresses, a webhook's URL, or both.");

    public Option<DirectoryInfo> Directory { get; } = new("--folder")
    {
        Description = "The configuration directory.",
        DefaultValueFactory = _ => new DirectoryInfo("/etc/akkaha"),
    };

    public Option<string?> Join { get; } = new("--join")
    {
        Description = "Join this node's cluster, over SSH as root. Also works for a node that is not listed yet. "
            + "'-' reads an invitation from standard input.",
    };

    public Option<bool> Replace { get; } = new("--replace")
    {
        Description = "With --join: take the place of the machine that had this name. That must be proven off.",
    };

    public Option<bool> IsOff { get; } = new("--i-know-it-is-off")
    {
        Description = "With --replace: confirm without prompting that the old machine has no power, or is this one.",
    };

    public Option<string?> Invite { get; } = new("--invite")
    {
        Description = "Print an invitation for this node, as input for 'akkaha setup --join -'. It contains secrets.",
    };

    public Option<string?> Address { get; } = new("--address")
    {
        Description =
            "The address of a node that the cluster does not list yet. Default with --join: the one that reaches that node.",
    };

    public Option<string?> Fqdn { get; } = new("--fqdn")
    {
        Description = "The node's fully qualified name, for its certificate. Default: this host's.",
    };

    public Option<bool?> Start { get; } = new("--start")
    {
        Description = "Enable and start the daemon without prompting. '--start false' skips this.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public Option<bool?> PageCertificate { get; } = PageCertificateOffer.Option();

    public Option<string?> Heartbeat { get; } = SetupSan.HeartbeatOption();

    public Option[] All =>
    [
        Nodes, Arbiter, Name, Hypervisor, Storages, Bmcs, BmcUser, BmcPassword, Directory, Join, Invite, Start, Address,
        Fqdn, Softdog, VirtualHost, Alerts, PageCertificate, Heartbeat, Replace, IsOff,
    ];

    private static Option<string[]> List(string name, string description) =>
        new(name) { Description = description, AllowMultipleArgumentsPerToken = true };
}
