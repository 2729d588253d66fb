using System.CommandLine;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Storage.San;
using AkkaHa.Operator;
using static AkkaHa.Node.Hocon.Conversions;

namespace AkkaHa.Cli.Setup;

/// <summary>The SAN of a new cluster: the storages <c>lvm:GROUP</c> and <c>lun:DEVICE</c>, and its heartbeat.</summary>
internal static class SetupSan
{
    private const string HeartbeatVolume = "akkaha-heartbeat";

    private static Lvm Lvm => new(new ToolRunner(SystemClock.Instance));

    public static Option<string?> HeartbeatOption() => new("--heartbeat")
    {
        Description = "On a SAN, an empty LUN or volume to format for the storage heartbeat. "
            + "A missing /dev/GROUP/VOLUME is created.",
    };

    /// <summary>The volume groups that lie on a SAN, and the multipath devices that are in no group.</summary>
    public static async Task<List<(string Name, string Location)>> FindAsync()
    {
        var groups = await SharedGroupsAsync().ConfigureAwait(false);
        var used = groups.SelectMany(StacksOf).SelectMany(stack => stack).ToHashSet();
        return
        [
            .. groups.Select(group => (group.Name, $"lvm:{group.Name}")),
            .. from lun in BlockDevice.All
               where lun.IsMultipath && !lun.HasHolders && !used.Contains(lun)
               select (lun.MapName, $"lun:{lun.StablePath}"),
        ];
    }

    /// <summary>The settings of a volume group or LUN; null if the location is neither.</summary>
    public static string? Settings(string location) => location.Split(':', 2) switch
    {
        ["lvm", { Length: > 0 } group] when !group.Contains('/', StringComparison.Ordinal) =>
            $"type = lvm, shared = on, path = {Quoted($"/dev/{group}")}",
        ["lun", ['/', ..] device] => $"type = iscsi, path = {Quoted(device)}",
        _ => null,
    };

    /// <summary>The heartbeat disk that was given, or else one that the operator accepts; null for none.</summary>
    public static async Task<string?> ChooseHeartbeatAsync(string? given, SetupAnswers answers, Questions? questions)
    {
        static string Device(string path) => path.StartsWith("/dev/", StringComparison.Ordinal)
            ? path
            : throw new FormatException($"--heartbeat: '{path}' is neither /dev/GROUP/VOLUME nor a LUN.");
        if (given is not null)
            return Device(given);
        var hasSan = answers.Storages.Values.Any(location => Settings(location) is not null);
        var groups = hasSan || !answers.PlatformStorages.IsEmpty ? await SharedGroupsAsync().ConfigureAwait(false) : [];
        var offer = groups.Select(group => group.Name).FirstOrDefault(name => IsStorage(name, answers)) is { } chosen
            ? $"/dev/{chosen}/{HeartbeatVolume}"
            : null;
        if (offer is null && !hasSan)
            return null;
        Console.WriteLine("With watchdogs, guests on a SAN need a heartbeat disk to survive a network outage.");
        if (offer is null)
        {
            return await questions.AskOrDefaultAsync(
                "An empty LUN for it, empty for none", typed => typed == "" ? null : Device(typed))
                    .ConfigureAwait(false);
        }

        var question = $"Create {offer} (4 MiB) for it?";
        return await questions.ConfirmOrDefaultAsync(question, byDefault: true).ConfigureAwait(false) ? offer : null;
    }

    /// <summary>Formats the heartbeat disk, after creating it if it is a missing volume of a storage.</summary>
    public static async Task PrepareHeartbeatAsync(string path, SetupAnswers answers)
    {
        if (path.Split('/') is ["", "dev", var group, var name] && IsStorage(group, answers))
        {
            var isNew = !(await Lvm.VolumesAsync(group).ConfigureAwait(false)).Exists(volume => volume.Name == name);
            var problem = isNew
                ? await CreateAsync(group, name, answers.Driver.Setup as IClusterPlatform).ConfigureAwait(false)
                : await Lvm.ActivateAsync(path, File.Exists(path), CancellationToken.None).ConfigureAwait(false);
            if (problem is not null)
                throw new InvalidOperationException($"--heartbeat: {path} is not available: {problem}");
            if (isNew)
            {
                // Its extents hold what a deleted volume has left.
                var disk = new DirectDisk(path);
                new HeartbeatDisk(disk).Format();
                disk.Close();
                return;
            }
        }

        await HeartbeatFormatter.FormatAsync(path, SystemClock.Instance).ConfigureAwait(false);
    }

    private static Task<string?> CreateAsync(string group, string name, IClusterPlatform? platform) => platform is null
        ? Lvm.CreateSmallAsync(group, name)
        : platform.ChangeVolumeGroupAsync(group, () => Lvm.CreateSmallAsync(group, name), SystemClock.Instance);

    private static bool IsStorage(string group, SetupAnswers answers) => answers.Storages.ContainsValue($"lvm:{group}")
        || answers.PlatformStorages.Values.Any(s => s.Contains(Quoted($"/dev/{group}"), StringComparison.Ordinal));

    private static async Task<List<VolumeGroup>> SharedGroupsAsync()
    {
        static bool IsOnSan(BlockDevice device) => device.IsMultipath || device.IsSanPath;
        return BlockDevice.All.Any(IsOnSan)
            ? (await Lvm.GroupsAsync().ConfigureAwait(false)).FindAll(g => StacksOf(g).All(stack => stack.Any(IsOnSan)))
            : [];
    }

    private static IEnumerable<IEnumerable<BlockDevice>> StacksOf(VolumeGroup group) =>
        group.PhysicalVolumes.Select(path => BlockDevice.At(path)?.Stack ?? []);
}
