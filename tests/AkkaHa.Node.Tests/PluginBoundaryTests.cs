using System.Text.RegularExpressions;
using AkkaHa.Node.Embedding;

namespace AkkaHa.Node.Tests;

/// <summary>Code outside the directory of a driver or fence device asks for capabilities, not for its name.</summary>
public sealed class PluginBoundaryTests
{
    private static readonly (string Name, string Directory)[] _plugins =
    [
        .. Plugins.BuiltIn.Drivers.Select(type => (type.Name, DirectoryOf(type.GetType()))),
        .. Plugins.BuiltIn.FenceDevices.Select(type => (type.Name, DirectoryOf(type.Read.Method.DeclaringType!))),
    ];

    private static readonly string[] _mayTestNames =
    [
        // Stored state, and the records of running guests, carry only the name.
        "Core/Model/Guests/DriverCapabilities.cs", "Devices/Inventory/Platforms.cs", "Devices/Inventory/Proxmox/",
        // An embedder's device can say only through its Kind that an operator does the fencing.
        "Cluster/Fencing/FenceGap.cs",
        // The error message names the one driver that can run beside Proxmox.
        "Devices/Drivers/Proxmox/ProxmoxDriverType.cs",
        // Released commands.
        "Cli/Commands/Proxmox/", "Cli/Import/",
        // It reads the platforms of clusters that have no daemon.
        "Cli/Assess/",
        // The option that selects the lab's BMCs.
        "Lab/LabCluster.cs",
        // They create a guest of the one driver that has replicas.
        "Simulation/Runs/ReplicaSteps.cs", "Simulation/Runs/Run.cs",
        // The same words with other meanings: QEMU's ssh block driver, its program, and libvirt's URI scheme.
        "Core/Model/Disks/", "Devices/Inventory/UnsentWrites.cs", "Devices/Inventory/HostProcess.cs",
        "Devices/Drivers/Libvirt/LibvirtSettings.cs",
    ];

    private static readonly string[] _mayUseTypes =
    [
        // The registration.
        "Node/Embedding/Plugins.cs",
        // A node watches its own SBD mailboxes.
        "Node/DeviceFactory.cs", "Cluster/Fencing/SentryActor.cs", "Cluster/NodeContext.cs",
        // Released commands.
        "Cli/Commands/Proxmox/", "Cli/Import/", "Cli/Commands/Guests/ImportCommand.cs",
        "Cli/Commands/Guests/GuardCommand.cs", "Cli/Commands/Guests/ConsoleCommand.cs",
        // It reads the platforms of clusters that have no daemon.
        "Cli/Assess/",
        // Pacemaker's fence devices are agents.
        "Cli/Commands/Pacemaker/FenceImport.cs",
        // The lab's guest is the other half of the embedded driver.
        "Lab/Canary/EmbeddedGuest.cs",
        // Its BMCs are the other half of these devices.
        "Lab/Machines/BmcSimulator.cs", "Lab/Machines/RedfishSimulator.cs",
    ];

    [Fact]
    public void Only_its_own_directory_tests_the_name_of_a_driver_or_fence_device() => AssertOnlyIn(
        _mayTestNames,
        from file in Sources()
        where _plugins.GroupBy(plugin => plugin.Name, plugin => plugin.Directory)
            .Any(homes => !IsIn(file.Path, homes) && TestsName(file.Code, homes.Key))
        select file.Path);

    // Within Devices, its LayerTests keep the drivers apart.
    [Fact]
    public void Other_projects_use_no_type_of_a_driver_or_fence_device() => AssertOnlyIn(
        _mayUseTypes,
        from file in Sources()
        where !file.Path.StartsWith("Devices/", StringComparison.Ordinal)
        where _plugins.Any(p => Regex.IsMatch(file.Code, $@"\b{p.Directory.TrimEnd('/').Replace("/", @"\.")}\b"))
        select file.Path);

    [Theory]
    [InlineData("""settings.Hypervisor.Has("libvirt")""", true)]
    [InlineData("""type is "qemu" or "libvirt";""", true)]
    [InlineData("""{ Name: "libvirt" }""", true)]
    [InlineData(""" "libvirt" => 1,""", true)]
    [InlineData("""["libvirt"] = "libvirt-clients",""", false)]
    public void A_comparison_counts_as_a_test_of_the_name(string code, bool expected) =>
        Assert.Equal(expected, TestsName(code, "libvirt"));

    // The pattern is slow, and few files mention a name at all.
    private static bool TestsName(string code, string name) =>
        code.Contains(name, StringComparison.OrdinalIgnoreCase) && HasComparison(code, name);

    private static bool HasComparison(string code, string name) => Regex.IsMatch(
        code,
        $"""
        (==|!=|\b(is|not|or|case)|\b(Name|Kind|Type|Driver):|\.(Has|Contains|Equals)\()\s*"{name}"
        | "{name}"\s*(==|!=|=>|\b(when|or)\b)
        | (?i:\bDriverDefinition\.{name}\b)
        """,
        RegexOptions.IgnorePatternWhitespace);

    private static void AssertOnlyIn(string[] exceptions, IEnumerable<string> files)
    {
        var wrong = files.Where(file => !IsIn(file, exceptions)).ToList();
        Assert.True(wrong.Count == 0, $"Ask for a capability, not for a name, in: {string.Join(", ", wrong)}");
    }

    private static bool IsIn(string file, IEnumerable<string> paths) =>
        paths.Any(path => file.StartsWith(path, StringComparison.Ordinal));

    private static string DirectoryOf(Type type) => type.Namespace!["AkkaHa.".Length..].Replace('.', '/') + "/";

    private static IEnumerable<(string Path, string Code)> Sources()
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "AkkaHa.sln")))
            root = Path.GetDirectoryName(root) ?? throw new InvalidOperationException("The repository was not found.");
        return
            from file in Directory.EnumerateFiles(Path.Combine(root, "src"), "*.cs", SearchOption.AllDirectories)
            let path = Path.GetRelativePath(Path.Combine(root, "src"), file)["AkkaHa.".Length..]
            where path.Split('/')[1] is not ("obj" or "bin")
            select (path, Regex.Replace(File.ReadAllText(file), @"^\s*//.*", "", RegexOptions.Multiline));
    }
}
