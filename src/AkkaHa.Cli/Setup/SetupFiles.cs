using System.Globalization;
using System.Text;
using AkkaHa.Core.Model;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Cli.Setup;

/// <summary>The texts of a new configuration: one that all nodes share, and a short one of each node's own.</summary>
/// <param name="folder">Where they lie, the same on every node.</param>
internal sealed class SetupFiles(string folder)
{
    public string Node => Path.Combine(folder, "node.conf");

    public string Cluster => Path.Combine(folder, "cluster.conf");

    public string Authority => Path.Combine(folder, "ca.pem");

    public string Secrets => Path.Combine(folder, "secrets");

    public string Users => Path.Combine(Secrets, "users");

    public string PowerPassword => Path.Combine(Secrets, "power-switches");

    public string Certificate(NodeName node) => Path.Combine(Secrets, $"{node}.p12");

    /// <summary>Makes the folders; only root looks into that of the secrets.</summary>
    public void MakeFolders()
    {
        Directory.CreateDirectory(Secrets);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(Secrets, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    /// <summary>What all nodes share.</summary>
    public string ClusterText(SetupAnswers answers)
    {
        var text = new StringBuilder(
            "# Shared by all nodes. Change it with 'akkaha config edit'.\nakkaha {\n  nodes {\n");
        foreach (var (name, address) in answers.Nodes)
            text.Append(CultureInfo.InvariantCulture, $"    {name} {{ address = {Quoted($"{address}:{SetupAnswers.Port}")}, {(name == answers.Arbiter ? "role = arbiter" : "votes = 1")} }}\n");
        text.Append(CultureInfo.InvariantCulture, $"  }}\n  hypervisor.type = {answers.Hypervisor}\n");
        if (answers.Hypervisor == "libvirt")
            text.Append("  hypervisor.libvirt.migration-uri = ").Append(Quoted(LibvirtSetup.MigrationUri)).Append('\n');
        if (answers.Hypervisor == DriverDefinition.Proxmox)
            text.Append("  # Mail to root feeds Proxmox's notification system.\n  alerts.mail = root\n");
        text.Append(CultureInfo.InvariantCulture, $"  tls.authority = {Quoted(Authority)}\n  api.users = {Quoted(Users)}\n");
        foreach (var (name, address) in answers.SecondAddresses)
            text.Append(CultureInfo.InvariantCulture, $"  nodes.{name}.second-address = {Quoted(address)}\n");
        if (answers.AcceptsSoftdog)
            text.Append("  watchdog.proves-with-softdog = on\n");
        foreach (var (name, settings) in answers.PlatformStorages)
            text.Append(CultureInfo.InvariantCulture, $"  storage.{Quoted(name)} {{ {settings} }}\n");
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
            foreach (var (name, host) in answers.Bmcs)
                text.Append(CultureInfo.InvariantCulture, $"      bmc-{name} {{ type = ipmi, host = {Quoted(host)}, user = {Quoted(answers.PowerUser)}, password-file = {Quoted(PowerPassword)} }}\n");
            text.Append("    }\n    nodes {\n");
            foreach (var (name, _) in answers.Bmcs)
                text.Append(CultureInfo.InvariantCulture, $"      {name} = [[bmc-{name}]]\n");
            text.Append("    }\n  }\n");
        }

        return text.Append("}\n").ToString();
    }

    /// <summary>What is a node's own.</summary>
    /// <param name="node">The node.</param>
    /// <param name="address">Where others reach it.</param>
    /// <param name="memoryMib">The memory of its host.</param>
    /// <param name="hasKvm">Whether its host runs guests on its own processor.</param>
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
          api.listen = {{Quoted($"{address}:{SetupAnswers.PagePort}")}}
        }

        """);

    private static string StorageSettings(string place) => SetupStorages.CephSettings(place)
        ?? $"type = dir, path = {Quoted(place)}, shared = on, mount-point = {Quoted(MountPoint(place))}";

    /// <summary>What must be mounted for a shared folder to be there: else its empty mount point would pass for it.</summary>
    public static string MountPoint(string folder) => DriveInfo.GetDrives().Select(mount => mount.Name)
        .Where(mount => mount != "/" && (folder == mount || folder.StartsWith(mount + "/", StringComparison.Ordinal))).MaxBy(mount => mount.Length) ?? folder;
}
