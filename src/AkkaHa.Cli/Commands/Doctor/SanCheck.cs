using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Storage.San;
using AkkaHa.Node;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Checks the multipath devices, volume groups and heartbeat disk of this host's SAN storages.</summary>
internal static class SanCheck
{
    private static readonly TimeSpan Takeover = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Recommended = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan DefaultPolling = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    public static async Task<List<Finding>> RunAsync(NodeSettings settings)
    {
        var tools = new ToolRunner(SystemClock.Instance);
        var (lvm, multipathd) = (new Lvm(tools), new Multipathd(tools));
        List<Finding> findings = [];
        foreach (var storage in settings.OwnStorages.Where(storage => storage.IsOnSan))
        {
            var groups = storage.VolumeGroup is { } name ? await lvm.GroupsAsync(name).ConfigureAwait(false) : [];
            foreach (var group in groups)
            {
                var volumes = await lvm.VolumesAsync(group.Name).ConfigureAwait(false);
                var isAutoActivated = await lvm.IsAutoActivatedAsync(group.Name).ConfigureAwait(false);
                findings.AddRange(OfGroup(storage.Name, group, isAutoActivated, volumes));
            }

            var devices = SanDevices.MultipathBelow(storage, groups.FirstOrDefault());
            if (devices.Count == 0)
            {
                findings.Add(Open($"Storage '{storage.Name}' is on no multipath device: one failed path cuts it off."));
                continue;
            }

            var polling = await multipathd.PollingIntervalAsync().ConfigureAwait(false) ?? DefaultPolling;
            var maps = await multipathd.MapsAsync(devices).ConfigureAwait(false);
            findings.AddRange(maps.Select(map => OfMap(storage.Name, map, polling)).DefaultIfEmpty(
                new(true, $"Storage '{storage.Name}': multipathd does not answer. Run: systemctl status multipathd")));
        }

        if (settings.HeartbeatDisk is { } disk && FreezeSetup.WithoutArea(settings).Any())
            findings.Add(await OfHeartbeatAsync(disk).ConfigureAwait(false));
        return findings;
    }

    public static Finding OfMap(string storage, MultipathMap map, TimeSpan polling)
    {
        var title = $"Storage '{storage}', multipath device {map.Name}";
        var queueTime = FormattableString.Invariant($"{(map.Checks * polling).TotalSeconds:0} s");
        // The overrides section would also shorten the longer times that multipath has built in for other arrays.
        var remedy = FormattableString.Invariant($"Set 'no_path_retry {Math.Ceiling(Recommended / polling):0}'")
            + ", or more if the array's vendor asks for it, for this device in the multipaths section of "
            + "/etc/multipath.conf. Then run: multipathd reconfigure";
        return map switch
        {
            { ActivePaths: 0 } => new(true, $"{title} has no working path. Run: multipath -ll"),
            { Queueing: Queueing.Forever } => Open(
                $"{title} queues without a limit, so the guests of a host that has lost all paths cannot restart "
                + $"elsewhere until it is fenced. {remedy}"),
            _ when map.Checks * polling < Takeover => new(
                true, $"{title} queues for {queueTime}, so guests get I/O errors in a controller's takeover. {remedy}"),
            _ => new(false, $"{title} queues for {queueTime} without a path."),
        };
    }

    public static IEnumerable<Finding> OfGroup(
        string storage, VolumeGroup group, bool? isAutoActivated, IEnumerable<LogicalVolume> volumes)
    {
        if (isAutoActivated is null)
        {
            yield return Open(
                $"Storage '{storage}': LVM does not report whether it activates the volumes at boot. Before version "
                + $"2.03.12, set auto_activation_volume_list in lvm.conf, and leave {group.Name} out.");
        }
        else if (isAutoActivated.Value)
        {
            yield return Open(
                $"Storage '{storage}': every host activates all volumes at boot, and keeps the mapping of those that "
                + $"another host removes. Run: vgchange --setautoactivation n {group.Name}");
        }

        var exclusive = volumes.Where(volume => !volume.IsPlain).ToList();
        if (exclusive.Count == 0)
            yield break;
        var names = string.Join(", ", exclusive.Select(volume => $"{volume.Name} ({volume.Type})"));
        yield return group.HasLocks
            ? Open($"Storage '{storage}': guests on {names} cannot migrate live: only one host can activate them.")
            : new(true, $"Storage '{storage}': {names} would be corrupted if two hosts activated them, so their "
                + "guests are bound to one node. Move them to plain volumes.");
    }

    private static async Task<Finding> OfHeartbeatAsync(string path)
    {
        try
        {
            var hasLabel = await new DeviceThread(path)
                .RunAsync(() => new HeartbeatDisk(new DirectDisk(path)).HasLabel, ReadTimeout, SystemClock.Instance)
                .ConfigureAwait(false);
            return hasLabel
                ? new(false, $"The heartbeat disk {path} is formatted.")
                : new(true, $"The heartbeat disk {path} is not formatted. Run: akkaha storage format-heartbeat {path}");
        }
        catch (FileNotFoundException)
        {
            return new(true, $"The heartbeat disk {path} is missing. A daemon activates its volume on joining.");
        }
        catch (Exception e) when (e is IOException or TimeoutException)
        {
            return new(true, $"The heartbeat disk cannot be read: {e.Message}");
        }
    }

    private static Finding Open(string text) => new(false, text) { IsOpen = true };
}
