using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// The paths and contents of a new configuration: one file that all nodes share, and a short one for each node. The
/// directory is the same on every node.
/// </summary>
internal sealed class SetupFiles(string directory)
{
    public string Node => Path.Combine(directory, "node.conf");

    public string Cluster => Path.Combine(directory, "cluster.conf");

    public string Authority => Path.Combine(directory, "ca.pem");

    public string Secrets => Path.Combine(directory, "secrets");

    public string Users => Path.Combine(Secrets, "users");

    public string BmcPassword => Path.Combine(Secrets, "power-switches");

    public string Certificate(NodeName node) => Path.Combine(Secrets, $"{node}.p12");

    /// <summary>Creates the directories. Only root can access the secrets.</summary>
    public void CreateDirectories()
    {
        Directory.CreateDirectory(Secrets);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(Secrets, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>The content of <c>cluster.conf</c>, which all nodes share.</summary>
    public string ClusterText(SetupAnswers answers, params IEnumerable<SetupBmc> bmcs)
    {
        var text = new StringBuilder(
            "# Shared by all nodes. Change it with 'akkaha config edit'.\nakkaha {\n  nodes {\n");
        foreach (var (name, address) in answers.Nodes)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"    {name} {{ address = {Quoted(HostText.WithPort(address, SetupAnswers.Port))}, "
                + $"{(name == answers.Arbiter ? "role = arbiter" : "votes = 1")} }}\n");
        }
        text.Append(CultureInfo.InvariantCulture, $"  }}\n  hypervisor.type = {answers.Driver.Name}\n");
        text.Append(answers.Driver.Setup.ClusterSettings);
        if (!answers.AlertMail.IsEmpty)
            text.Append(CultureInfo.InvariantCulture, $"  alerts.mail = {Quoted(string.Join(", ", answers.AlertMail))}\n");
        if (answers.AlertWebHook is { } hook)
            text.Append(CultureInfo.InvariantCulture, $"  alerts.web-hook = {Quoted(hook)}\n");
        text.Append(CultureInfo.InvariantCulture, $"  tls.authority = {Quoted(Authority)}\n  api.users = {Quoted(Users)}\n");
        foreach (var (name, address) in answers.SecondAddresses)
            text.Append(CultureInfo.InvariantCulture, $"  nodes.{name}.second-address = {Quoted(address)}\n");
        if (answers.AcceptsSoftdog)
            text.Append("  watchdog.proves-with-softdog = on\n");
        if (answers.HeartbeatDisk is { } disk)
            text.Append(CultureInfo.InvariantCulture, $"  fencing.heartbeat-disk = {Quoted(disk)}\n");
        if (!answers.Storages.IsEmpty)
        {
            text.Append("  storage {\n");
            foreach (var (name, path) in answers.Storages)
                text.Append(CultureInfo.InvariantCulture, $"    {Quoted(name)} {{ {StorageSettings(path)} }}\n");
            text.Append("  }\n");
        }

        if (!answers.Bmcs.IsEmpty)
        {
            text.Append("  fencing {\n    devices {\n");
            foreach (var bmc in bmcs)
                text.Append(CultureInfo.InvariantCulture, $"      bmc-{bmc.Node} {{ {bmc.Settings} }}\n");
            text.Append("    }\n    nodes {\n");
            foreach (var (name, _) in answers.Bmcs)
                text.Append(CultureInfo.InvariantCulture, $"      {name} = [[bmc-{name}]]\n");
            text.Append("    }\n  }\n");
        }

        return text.Append("}\n").ToString();
    }

    public string NodeText(NodeName node, string address, int memoryMib, bool hasKvm) => string.Create(CultureInfo.InvariantCulture, $$"""
        # This node's settings. See reference.conf for all settings and their defaults.
        include {{Quoted(Cluster)}}
        akkaha {
          node = {{node}}
          data-directory = /var/lib/akkaha
          # A tenth of the memory, at least 1 GiB, is reserved for the host.
          host.guest-memory = {{Math.Max(memoryMib - Math.Max(memoryMib / 10, 1024), 512)}}MiB
          # kvm where the host has /dev/kvm; tcg emulates the CPU, which is many times slower.
          hypervisor.qemu.accelerator = {{(hasKvm ? "kvm" : "tcg")}}
          tls.certificate = {{Quoted(Certificate(node))}}
          api.listen = {{Quoted(HostText.WithPort(ListenAddress(address), SetupAnswers.ApiPort))}}
        }

        """);

    // The API takes no name, so that it can listen while DNS is down. On "::" it also accepts IPv4.
    private static string ListenAddress(string host) =>
        IPAddress.TryParse(host, out _) ? host : HasIPv6Address(host) ? "::" : "0.0.0.0";

    private static bool HasIPv6Address(string name)
    {
        try
        {
            return Socket.OSSupportsIPv6 && Dns.GetHostAddresses(name, AddressFamily.InterNetworkV6)
                .Any(address => !address.IsIPv6LinkLocal && !IPAddress.IsLoopback(address));
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }

    private static string StorageSettings(string location) => SetupStorages.CephSettings(location)
        ?? SetupSan.Settings(location)
        ?? $"type = dir, path = {Quoted(location)}, shared = on, mount-point = {Quoted(Mounts.PointOf(location))}";
}
