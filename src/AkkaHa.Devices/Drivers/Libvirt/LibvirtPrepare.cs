using System.Xml;
using System.Xml.Linq;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Libvirt's <c>prepare</c> hook, which precedes every start, restore and incoming migration.</summary>
internal sealed class LibvirtPrepare(
    GuardFiles files, TimeProvider time, string configuration = "/etc/libvirt", string data = "/var/lib/libvirt")
{
    private static readonly TimeSpan MarkerLifetime = TimeSpan.FromSeconds(10);

    /// <summary>Returns why the domain must not start, or null if it may.</summary>
    /// <param name="xml">The domain.</param>
    /// <param name="libvirt">The process id of libvirt's daemon.</param>
    /// <exception cref="FormatException">The domain or the list cannot be read.</exception>
    public async Task<string?> CheckAsync(string xml, int libvirt)
    {
        var domain = Parse(xml);
        if (domain.Element("name")?.Value is not { } name || name.Contains('/', StringComparison.Ordinal))
            throw new FormatException("The domain has no valid name.");
        if (name == LibvirtHook.ProbeDomain)
        {
            return await GuardSocket.AskAsync(files.Socket, GuardSocket.Probe).ConfigureAwait(false)
                ?? "AkkaHa tested its start guard. This refusal is expected.";
        }

        var uuid = Guid.Parse(domain.Element("uuid")?.Value ?? "");
        var disks = domain.Elements("devices").Elements("disk").Where(disk => disk.Element("readonly") is null)
            .Elements("source").Where(source => source.HasAttributes).Select(NameOf).ToList();
        var attempt = new StartAttempt(name, uuid, [.. disks.OfType<string>()], libvirt, TakeIncomingMarker(name))
        {
            IsRestore = TakeMarker(name + LibvirtHook.RestoringSuffix) is not null,
        };
        var shared = disks.Where(disk => disk is null || !SharedPaths.IsLocalDisk(disk, files.SharedDirectories));
        if (ReturningHosts.MustAwaitList(files.IsListCurrent, shared.Any) && !IsListed(uuid)
            && await GuardSocket.AskAsync(files.Socket, GuardSocket.FetchList).ConfigureAwait(false) is { } reason
            && await new UnmanagedStarts(files, time).ObstacleAsync(uuid, shared).ConfigureAwait(false) is { } obstacle)
            return Delay(attempt, obstacle, reason);
        return await StartGuard.CheckAsync(files, attempt).ConfigureAwait(false);
    }

    private bool IsListed(Guid uuid) => !files.IsListDamaged && files.ReadList().Exists(entry => entry.Uuid == uuid);

    // Any other start has a caller who sees the refusal, and it may be one that must not be repeated, as a backup's.
    private string Delay(StartAttempt attempt, string obstacle, string reason)
    {
        var isRepeated = !attempt.IsMigration && StartsAtBoot(attempt);
        if (isRepeated)
            new DelayedStarts(files.RunDirectory).Add(attempt.Uuid, attempt.Name);
        return $"AkkaHa does not run {attempt.Name} yet: {obstacle}, and it may have been added to the "
            + "cluster while this host was off. "
            + (isRepeated
                ? "If it was not, it starts by itself once this host has joined. "
                : "Try again once this host has joined. ")
            + reason;
    }

    // libvirt-guests.service keeps its list until it has resumed the domains on it.
    private bool StartsAtBoot(StartAttempt attempt)
    {
        var list = Path.Combine(data, "libvirt-guests");
        return File.Exists(Path.Combine(configuration, "qemu", "autostart", attempt.Name + ".xml"))
            || (File.Exists(list) && File.ReadAllText(list).Contains($"{attempt.Uuid}", StringComparison.Ordinal));
    }

    // Only the preceding 'migrate' hook distinguishes a migration from a start. 'virsh migrate --offline' fires it too,
    // but then saves a definition instead of going on to 'prepare'.
    private bool TakeIncomingMarker(string name) => TakeMarker(name + LibvirtHook.IncomingSuffix) is { } marked
        && File.GetLastWriteTimeUtc(Path.Combine(configuration, "qemu", name + ".xml")) < marked;

    /// <summary>When the preceding hook wrote the marker; null if there is no recent one.</summary>
    private DateTime? TakeMarker(string file)
    {
        var marker = Path.Combine(new PendingStarts(files.RunDirectory).DirectoryPath, file);
        if (!File.Exists(marker))
            return null;
        var marked = File.GetLastWriteTimeUtc(marker);
        File.Delete(marker);
        return (time.GetUtcNow().UtcDateTime - marked).Duration() < MarkerLifetime ? marked : null;
    }

    private string? NameOf(XElement source)
    {
        if ((source.Attribute("file") ?? source.Attribute("dev")) is { } path)
            return path.Value;
        if (source.Attribute("pool") is { } pool)
            return VolumePath(pool.Value, source.Attribute("volume")?.Value);
        var name = source.Attribute("name")?.Value;
        var host = source.Element("host");
        var port = host?.Attribute("port") is { } number ? ":" + number.Value : "";
        return source.Attribute("protocol")?.Value switch
        {
            null => null,
            "rbd" => $"rbd:{name}",
            var protocol => $"{protocol}://{HostText.Bracketed(host?.Attribute("name")?.Value ?? "")}{port}/{name}",
        };
    }

    // Read from libvirt's files, since a hook that calls libvirt can deadlock it.
    private string? VolumePath(string pool, string? volume)
    {
        var file = Path.Combine(configuration, "storage", pool + ".xml");
        var directory = File.Exists(file) ? Parse(File.ReadAllText(file)).Element("target")?.Element("path") : null;
        return directory is null ? null : $"{directory.Value}/{volume}";
    }

    private static XElement Parse(string xml)
    {
        try
        {
            return XElement.Parse(xml);
        }
        catch (XmlException e)
        {
            throw new FormatException($"Libvirt's XML cannot be read: {e.Message}", e);
        }
    }
}
