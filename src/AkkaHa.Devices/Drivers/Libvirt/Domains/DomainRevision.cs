using System.Globalization;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>The files from which a node has read a bundle.</summary>
/// <param name="Revision">The revision that it proposed for them.</param>
/// <param name="Times">Their modification times by role, in milliseconds since 1970.</param>
internal sealed record BundleOrigin(long Revision, Dictionary<string, long> Times);

/// <summary>Tells a rollback of a domain's files from an edit, on the node that has committed them.</summary>
/// <remarks>
/// The domain's metadata cannot tell: reverting to a snapshot and defining a saved XML are edits, and bring back old
/// metadata. So the revision is kept in the data directory, which is rolled back with the host. If only libvirt's
/// directories are restored, their modification times show it.
/// </remarks>
internal sealed class DomainRevision(Guid uuid, string directory, LibvirtFiles files, TimeProvider time)
{
    private const string Definition = "definition";

    private readonly string _file = Path.Combine(directory, $"{uuid}.revision");

    // The time of the definition when this daemon last found it current.
    private long? _verified;

    /// <summary>Whether the domain's files are older than those that this node has committed.</summary>
    public bool IsRolledBack(LocalDomain local, Func<DomainBundle> committed)
    {
        var defined = TimeOf(files.Definition(local.Name));
        var isRolledBack = _verified is null ? WasRolledBack(local, committed()) : HasAged(defined);
        if (!isRolledBack)
            _verified = defined;
        return isRolledBack;
    }

    /// <summary>Whether that is evident without libvirt, which waits for the start guard.</summary>
    public bool IsKnownRolledBack(DomainBundle committed) => _verified is null
        ? committed.Origin is { } origin && (IsBehind(origin) || IsOlder(TimesOf(committed), origin))
        : HasAged(TimesOf(committed).GetValueOrDefault(Definition));

    /// <summary>The committed bundle has replaced the domain's files.</summary>
    public void NoteInstalled(DomainBundle committed, bool isOwn)
    {
        _verified = 0;
        if (isOwn && committed.Origin is { } origin)
            Store(origin.Revision);
    }

    /// <summary>The origin of a domain that is about to be added.</summary>
    public BundleOrigin First(DomainBundle bundle) => new(0, TimesOf(bundle));

    /// <summary>The origin of an update. It is stored first, so that it is never behind the state log.</summary>
    public BundleOrigin Next(DomainBundle bundle, long revision)
    {
        Store(revision);
        return new(revision, TimesOf(bundle));
    }

    /// <summary>Whether a later daemon would accept the present files as those of the bundle.</summary>
    public bool Describes(DomainBundle bundle) => bundle.Origin is { } origin && TimesOf(bundle) is var times
        && origin.Times.All(file => times.GetValueOrDefault(file.Key) >= file.Value);

    private static bool IsOlder(Dictionary<string, long> times, BundleOrigin origin) =>
        times.TryGetValue(Definition, out var found) && found < origin.Times.GetValueOrDefault(Definition);

    // After the clock was set back, an edit is older too.
    private bool HasAged(long defined) =>
        defined > 0 && defined < _verified && _verified <= time.GetUtcNow().ToUnixTimeMilliseconds();

    // While the daemon runs, older firmware state is a restore of that guest, and is followed.
    private bool WasRolledBack(LocalDomain local, DomainBundle committed)
    {
        if (committed.Origin is not { } origin)
            return false;
        if (IsOlder(TimesOf(committed with { Xml = local.Xml }), origin))
            return true;
        return !local.IsActive && (IsBehind(origin) || (local.Xml == committed.Xml && !Describes(committed)));
    }

    // A file that fails its checksum is damaged or was restored, and so may the domain's definition be.
    private bool IsBehind(BundleOrigin origin) =>
        long.TryParse(HintFile.Read(_file), CultureInfo.InvariantCulture, out var stored)
            ? stored < origin.Revision
            : BestEffort.Read(() => File.Exists(_file) && CheckedFile.ReadBytes(_file) is null);

    private void Store(long revision)
    {
        try
        {
            AtomicFile.Write(
                _file, revision.ToString(CultureInfo.InvariantCulture), FileStyle.GuestState with { IsChecked = true });
        }
        catch (IOException)
        {
            // A full disk must not stop the replication. Without the file, the times decide.
            BestEffort.Delete(_file);
        }
    }

    private Dictionary<string, long> TimesOf(DomainBundle bundle)
    {
        var domain = DomainElements.Parse(bundle.Xml);
        var (name, paths) = (domain.DomainName(), new FirmwareState(files, domain).Paths.ToDictionary());
        paths[Definition] = files.Definition(name);
        if (bundle.Snapshots.Count > 0)
            paths["snapshots"] = files.Snapshots(name);
        if (bundle.Checkpoints is not null)
            paths["checkpoints"] = files.Checkpoints(name);
        return paths.Select(file => (file.Key, Time: TimeOf(file.Value))).Where(file => file.Time > 0).ToDictionary();
    }

    // 0 if the file is missing or hidden.
    private long TimeOf(string path) => files.Local(path) is var local && Path.Exists(local)
        ? new DateTimeOffset(File.GetLastWriteTimeUtc(local)).ToUnixTimeMilliseconds()
        : 0;
}
