using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// A libvirt guest in the process table. <c>Domain</c> is its name in libvirt, which differs for an adopted domain.
/// <c>StartedOn</c> is the node that started it, even after a manual migration, and null after a manual start.
/// </summary>
internal sealed record LibvirtProcess(int Id, string Name, string Domain, Guid Uuid, string? StartedOn)
{
    private const string NodeKey = "name=opt/i,string=";

    /// <summary>The argument that names the starting node, for the guest and for readers of its command line.</summary>
    public static string NodeArgument(NodeName node) => NodeKey + node.Value;

    public static bool IsNodeArgument(string? argument) =>
        argument?.StartsWith(NodeKey, StringComparison.Ordinal) == true;

    /// <summary>
    /// Finds the guests that have a resource's name or UUID, whether HA started them (here or before a manual
    /// migration) or someone else did. libvirt is not queried: it may hang or be down while they run.
    /// </summary>
    /// <param name="known">The resource names by guest UUID; null if they are not known yet.</param>
    public static IReadOnlyList<LibvirtProcess> FindAll(IReadOnlyDictionary<Guid, string>? known = null) =>
        [
            .. ProcessStat.ReadAll().Where(process => !process.IsDead)
                .Select(process => Of(process, known)).OfType<LibvirtProcess>(),
        ];

    /// <summary>
    /// The domain name in a command line; null if it lacks the monitor channel that marks libvirt's guests.
    /// </summary>
    public static string? DomainOf(string[] arguments) =>
        arguments.Any(a => a.Contains("id=charmonitor", StringComparison.Ordinal))
            ? ProcessStat.ValueOf(arguments, "-name")?.Split(',')[0]
                .Replace("guest=", "", StringComparison.Ordinal) ?? ""
            : null;

    /// <summary>Whether it may have come from another node.</summary>
    public bool IsFromElsewhere(NodeName node) => StartedOn is not null && StartedOn != node.Value;

    /// <summary>
    /// Records in the run directory that this node's guests run under libvirt. The watchdog feeder and a daemon with
    /// other settings know only that directory.
    /// </summary>
    public static void WriteMarker(string runDirectory, NodeName node)
    {
        // If the marker exists already, a full run directory must not keep the daemon from starting.
        if (File.Exists(MarkerPath(runDirectory)) && File.ReadAllText(MarkerPath(runDirectory)) == node.Value)
            return;
        // The feeder must never read a partial file.
        AtomicFile.Write(MarkerPath(runDirectory), node.Value);
    }

    /// <summary>
    /// Whether the run directory has the marker and any guest is alive, including one from another node.
    /// </summary>
    public static bool AnyAlive(string runDirectory) =>
        File.Exists(MarkerPath(runDirectory)) && FindAll(new TraitFile(runDirectory).Names()).Count > 0;

    private static string MarkerPath(string runDirectory) => Path.Combine(runDirectory, "libvirt.node");

    private static LibvirtProcess? Of(ProcessStat process, IReadOnlyDictionary<Guid, string>? known)
    {
        if (process.Arguments() is not { } arguments || DomainOf(arguments) is not { } domain)
            return null;
        if (!Guid.TryParse(ProcessStat.ValueOf(arguments, "-uuid"), out var uuid))
            return null;
        var startedOn = arguments.FirstOrDefault(a => a.StartsWith(NodeKey, StringComparison.Ordinal))?[NodeKey.Length..];
        // The name alone does not identify an HA guest: an administrator may have an unrelated vm-100.
        var isNamed = startedOn is not null && ResourceId.TryParse(domain.Replace('-', ':'), out _);
        var name = known?.GetValueOrDefault(uuid) ?? (isNamed ? domain : null);
        return name is null ? null : new LibvirtProcess(process.Id, name, domain, uuid, startedOn);
    }
}
