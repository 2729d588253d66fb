using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Cli.Setup;

/// <summary>
/// The paths and contents of a new configuration: one file that all nodes share, and a short one for each node. The
/// directory is the same on every node.
/// </summary>
internal sealed class SetupFiles(string directory)
{
    public string Node => Path.Combine(directory, "node.conf");

    /// <summary>A configuration in another directory is not the one that this host's service runs.</summary>
    public bool IsOfThisHost => Node == NodeOption.DefaultFile;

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
        text.Append("  # Once the cluster has formed, change it with 'akkaha shutdown-policy'.\n");
        text.Append(CultureInfo.InvariantCulture, $"  initial-shutdown-policy = {answers.ShutdownPolicy.Word()}\n");
        if (!answers.AlertMail.IsEmpty)
            text.Append(CultureInfo.InvariantCulture, $"  alerts.mail = {Quoted(string.Join(", ", answers.AlertMail))}\n");
        if (answers.AlertWebHook is { } hook)
            text.Append(CultureInfo.InvariantCulture, $"  alerts.web-hook = {Quoted(hook)}\n");
        text.Append(CultureInfo.InvariantCulture, $"  tls.authority = {Quoted(Authority)}\n  api.users = {Quoted(Users)}\n");
        foreach (var (name, address) in answers.SecondAddresses)
            text.Append(CultureInfo.InvariantCulture, $"  nodes.{name}.second-address = {Quoted(address)}\n");
        text.Append(answers.Watchdog.Acceptances("  "));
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
                text.Append(CultureInfo.InvariantCulture, $"      {bmc.Name} {{ {bmc.Settings} }}\n");
            text.Append("    }\n    nodes {\n");
            foreach (var bmc in bmcs)
                text.Append(CultureInfo.InvariantCulture, $"      {bmc.Node} = [[{bmc.Name}]]\n");
            text.Append("    }\n  }\n");
        }

        return text.Append("}\n").ToString();
    }

    public string NodeText(NodeName node, string address) =>
        "# This node's settings. See reference.conf for all settings and their defaults.\n"
        + $"include {Quoted(Cluster)}\n{OwnText(node, address, HostFacts.Accelerator)}";

    /// <summary>The settings that a node would have with this <c>cluster.conf</c>.</summary>
    /// <exception cref="FormatException">They are invalid.</exception>
    public NodeSettings Preview(string clusterText, NodeName node, string address)
    {
        try
        {
            // The certificates do not exist yet.
            const string WithoutTls = "akkaha.tls { certificate = none, authority = \"\" }";
            return SettingsReader.Read($"{clusterText}\n{OwnText(node, address, "tcg")}{WithoutTls}", Cluster);
        }
        catch (SettingsException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private string OwnText(NodeName node, string address, string accelerator) =>
        string.Create(CultureInfo.InvariantCulture, $$"""
        akkaha {
          node = {{node}}
          data-directory = /var/lib/akkaha
          # auto reserves a tenth of the memory, at least 1 GiB, for the host.
          host.guest-memory = auto
          # tcg is many times slower than kvm. Unlike auto, kvm keeps guests off this host if it ever loses KVM.
          hypervisor.qemu.accelerator = {{accelerator}}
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
