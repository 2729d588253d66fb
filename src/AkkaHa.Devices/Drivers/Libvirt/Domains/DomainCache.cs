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

    public void Clear() => (_domainStamp, _snapshotStamp) = (null, null);

    /// <summary>The domain; null if libvirt does not have it.</summary>
    public async Task<LocalDomain?> DomainAsync()
    {
        // Reading takes several calls. It is repeated if the domain changes in between.
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var stamp = _domain?.Name is { } name
                ? Stamp(files.Definition(name), files.Status(name), files.Autostart(name))
                : null;
            if (stamp is not null && stamp == _domainStamp)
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
        if (stamp != _snapshotStamp)
            (_snapshots, _snapshotStamp) = (await client.SnapshotsAsync(uuid).ConfigureAwait(false), stamp);
        return _snapshots;
    }

    /// <summary>
    /// The stamp of files of the domain that was read last. If they are inaccessible, it changes every second.
    /// </summary>
    public string Stamp(params string[] paths)
    {
        var expected = _domain!.IsActive ? files.Status(_domain.Name) : files.Definition(_domain.Name);
        return File.Exists(files.Local(expected)) ? files.Stamp(paths) : $"{time.GetUtcNow().ToUnixTimeSeconds()}";
    }
}
