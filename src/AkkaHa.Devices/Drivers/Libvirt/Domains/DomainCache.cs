namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Caches what libvirt reports about a domain until the domain's files change.</summary>
internal sealed class DomainCache(Guid uuid, DomainClient client, LibvirtFiles files, TimeProvider time)
{
    private const int Attempts = 3;

    private LocalDomain? _domain;
    private string? _domainStamp;
    private IReadOnlyList<DomainSnapshot> _snapshots = [];
    private string? _snapshotStamp;
    private FirmwareState? _firmware;

    /// <summary>The firmware state of the domain that was read last.</summary>
    public FirmwareState Firmware => _firmware ??= new FirmwareState(files, DomainElements.Parse(_domain!.Xml));

    public IEnumerable<string> FirmwareFiles => _firmware?.Paths.Values ?? [];

    /// <summary>
    /// The domain's probable name. Without it, its files are unknown, and a first read must be repeated.
    /// </summary>
    public string? ExpectedName { get; set; }

    public void Clear() => (_domainStamp, _snapshotStamp) = (null, null);

    /// <summary>The domain; null if libvirt does not have it.</summary>
    public async Task<LocalDomain?> DomainAsync()
    {
        // Reading takes several calls. It is repeated if the domain changes in between.
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var stamp = (_domain?.Name ?? ExpectedName) is { } name
                ? StampOf(
                    name, files.Definition(name), files.Status(name), files.Autostart(name), files.ManagedSave(name))
                : null;
            if (_domain is not null && stamp == _domainStamp)
                break;
            (_domain, _domainStamp, _firmware) = (await client.ReadAsync(uuid).ConfigureAwait(false), stamp, null);
            if (_domain is null || stamp is null)
                break;
        }

        return _domain;
    }

    /// <summary>The snapshots of the domain that was read last.</summary>
    public async Task<IReadOnlyList<DomainSnapshot>> SnapshotsAsync()
    {
        var stamp = Stamp(files.Snapshots(_domain!.Name));
        if (stamp == _snapshotStamp)
            return _snapshots;
        _snapshots = stamp == LibvirtFiles.Missing ? [] : await client.SnapshotsAsync(uuid).ConfigureAwait(false);
        _snapshotStamp = stamp;
        return _snapshots;
    }

    /// <summary>
    /// The stamp of files of the domain that was read last. If they are inaccessible, it changes every second.
    /// </summary>
    public string Stamp(params string[] paths) => StampOf(_domain!.Name, paths);

    private string StampOf(string name, params string[] paths)
    {
        var expected = _domain is { IsActive: true } ? files.Status(name) : files.Definition(name);
        return File.Exists(files.Local(expected)) ? files.Stamp(paths) : $"{time.GetUtcNow().ToUnixTimeSeconds()}";
    }
}
