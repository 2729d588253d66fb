using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>A process of the process table that is a guest of libvirt.</summary>
/// <param name="Id">Process id.</param>
/// <param name="Name">The guest's name.</param>
/// <param name="Domain">What libvirt calls it: something else where somebody made it before HA had it.</param>
/// <param name="Uuid">The guest's identity.</param>
/// <param name="StartedOn">The node that it was started on, which a migration by hand leaves as it was; null where somebody started it by hand.</param>
internal sealed record LibvirtProcess(int Id, string Name, string Domain, Guid Uuid, string? StartedOn)
{
    private const string NodeKey = "name=opt/i,string=";

    /// <summary>Tells a guest, and who looks at its command line, the node it was started on.</summary>
    public static string NodeArgument(NodeName node) => NodeKey + node.Value;

    /// <summary>Whether an argument is the one that tells the node.</summary>
    public static bool IsNodeArgument(string? argument) => argument?.StartsWith(NodeKey, StringComparison.Ordinal) == true;

    /// <summary>
    /// The guests that bear a resource's name or UUID: those that HA started, here or before a migration by hand, and those that somebody else did. Libvirt
    /// itself is not asked: it may hang or be away while they run.
    /// </summary>
    /// <param name="known">The names of resources by the UUIDs of their guests; null where they are not known yet.</param>
    public static IReadOnlyList<LibvirtProcess> FindAll(IReadOnlyDictionary<Guid, string>? known = null) =>
        [.. ProcessStat.ReadAll().Where(process => !process.IsDead).Select(process => Of(process, known)).OfType<LibvirtProcess>()];

    /// <summary>What libvirt calls the guest with this command line; null if it is none of libvirt's. Libvirt's own monitor channel marks them.</summary>
    public static string? DomainOf(string[] arguments) => arguments.Any(a => a.Contains("id=charmonitor", StringComparison.Ordinal))
        ? ProcessStat.ValueOf(arguments, "-name")?.Split(',')[0].Replace("guest=", "", StringComparison.Ordinal) ?? ""
        : null;

    /// <summary>Whether it may have come from another node.</summary>
    public bool IsFromElsewhere(NodeName node) => StartedOn is not null && StartedOn != node.Value;

    /// <summary>
    /// Leaves word in the run directory that this node's guests are libvirt's, for those who know no more than that directory: the watchdog's feeder,
    /// and a daemon that is configured otherwise.
    /// </summary>
    public static void Note(string runDirectory, NodeName node)
    {
        // A run directory that is full keeps no daemon from starting that has left word before.
        if (File.Exists(NoteIn(runDirectory)) && File.ReadAllText(NoteIn(runDirectory)) == node.Value)
            return;
        // The feeder must never read half of it.
        WholeFile.Write(NoteIn(runDirectory), node.Value);
    }

    /// <summary>Whether any guest lives of the node that left word in a run directory; one that came from another node is its own by now.</summary>
    public static bool AnyOf(string runDirectory) => File.Exists(NoteIn(runDirectory)) && FindAll(new TraitFile(runDirectory).Names()).Count > 0;

    private static string NoteIn(string runDirectory) => Path.Combine(runDirectory, "libvirt.node");

    private static LibvirtProcess? Of(ProcessStat process, IReadOnlyDictionary<Guid, string>? known)
    {
        if (process.Arguments() is not { } arguments || DomainOf(arguments) is not { } domain || !Guid.TryParse(ProcessStat.ValueOf(arguments, "-uuid"), out var uuid))
            return null;
        var startedOn = arguments.FirstOrDefault(a => a.StartsWith(NodeKey, StringComparison.Ordinal))?[NodeKey.Length..];
        // A name alone makes nothing a guest of HA: an administrator may have a vm-100 of their own.
        var isNamed = startedOn is not null && ResourceId.TryParse(domain.Replace('-', ':'), out _);
        var name = known?.GetValueOrDefault(uuid) ?? (isNamed ? domain : null);
        return name is null ? null : new LibvirtProcess(process.Id, name, domain, uuid, startedOn);
    }
}
