using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Fencing.Ssh;

/// <summary>
/// A device that asks a node over SSH to power off. It only speeds up fencing: a silent node may still be running.
/// </summary>
/// <param name="Name">The name of the device in the configuration.</param>
/// <param name="KeyFile">The private key, mode 0600, without a passphrase.</param>
internal sealed record SshSettings(string Name, string KeyFile) : IFenceSettings
{
    /// <summary>The user on the nodes; must be allowed to switch them off.</summary>
    public string User { get; init; } = "root";

    /// <summary>TCP port.</summary>
    public int Port { get; init; } = 22;

    /// <summary>The address of each node. An unlisted node is reached by its name.</summary>
    public IReadOnlyDictionary<NodeName, string> Hosts { get; init; } = new Dictionary<NodeName, string>();

    /// <summary>File with the nodes' host keys; an unknown or changed key is refused.</summary>
    public string KnownHostsFile { get; init; } = "/etc/ssh/ssh_known_hosts";

    /// <summary>The command to run on the node. The default uses SysRq, which hung services cannot delay.</summary>
    public string OffCommand { get; init; } = "echo 1 > /proc/sys/kernel/sysrq; echo o > /proc/sysrq-trigger";

    /// <summary>Whether the nodes use their kernels' boot ids. Lab machines do not.</summary>
    public bool HasKernelBootIds { get; init; } = true;

    /// <summary>The timeouts.</summary>
    public FenceTiming Timing { get; init; } =
        new() { Deadline = TimeSpan.FromSeconds(15), CallTimeout = TimeSpan.FromSeconds(10) };

    /// <summary>The program.</summary>
    public string Program { get; init; } = "ssh";

    internal static FenceDeviceType DeviceType { get; } =
        new("ssh", Read, "key-file", "hosts", "user", "port", "known-hosts-file", "off-command");

    IFenceDevice IFenceSettings.Create(FenceHost host) =>
        new SshDevice(this with { HasKernelBootIds = host.HasKernelBootIds }, host.Tools, host.Time);

    FenceAddress? IFenceSettings.AddressOf(NodeName node) =>
        Hosts.TryGetValue(node, out var host) ? FenceAddress.At(node, Name, host, Port) : null;

    private static SshSettings Read(DeviceEntry entry)
    {
        var section = entry.Section;
        var ssh = new SshSettings(entry.Name, section.Text("key-file")) { Hosts = entry.ByNode("hosts") };
        return ssh with
        {
            User = section.Has("user") ? section.Text("user") : ssh.User,
            Port = section.Has("port") ? section.Number("port", 1, 65535) : ssh.Port,
            KnownHostsFile = section.Has("known-hosts-file") ? section.Text("known-hosts-file") : ssh.KnownHostsFile,
            OffCommand = section.Has("off-command") ? section.Text("off-command") : ssh.OffCommand,
            Timing = entry.Timing(ssh.Timing),
        };
    }
}
