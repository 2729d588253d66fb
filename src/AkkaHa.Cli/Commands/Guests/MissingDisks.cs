using AkkaHa.Cli.Commands.Doctor;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Guests;

/// <summary>
/// Warns about disks that do not exist, for example because of a typo. The guest is added anyway, since the disk may be
/// created later. The nodes report which storages are available; this command checks the files itself, if it runs on
/// the node that it is connected to.
/// </summary>
internal static class MissingDisks
{
    // A hung storage must not block the command.
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Reports missing disks and unstable device names on standard error, with remedies.</summary>
    public static async Task Warn(OperatorClient client, NodeEndpoint endpoint, ResourceId id)
    {
        try
        {
            var guest = (await client.Resources(endpoint, id).ConfigureAwait(false)).Resources[0];
            foreach (var warning in UnstableDeviceNames.Warnings(guest.Definition))
                await Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
            if (!endpoint.IsThisHost)
                return;
            var missing = await new DeviceThread("disks")
                .RunAsync(() => Of(guest.Definition), CheckTimeout, SystemClock.Instance).ConfigureAwait(false);
            if (missing.Count == 0)
                return;
            var storages = await client.Ask(endpoint, StorageStatusRequest.Instance).ConfigureAwait(false);
            foreach (var disk in missing.Where(use => ShouldExist(use.Disk, storages)))
                await Console.Error.WriteLineAsync(Text(guest.Definition, disk, storages.AnsweredBy)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperatorException or TimeoutException)
        {
            // The change itself has succeeded. If the guest cannot start, its status says why.
        }
    }

    /// <summary>The disks that are files or devices and do not exist. Network disks are not checked.</summary>
    internal static IReadOnlyList<DiskUse> Of(ResourceDefinition guest) =>
        [.. DiskUse.Of(guest).Where(use => use.Identity.Path is { } path && path.StartsWith('/') && IsMissing(path))];

    /// <summary>
    /// Whether the disk's storage is file-based and available on the answering node. A block volume can exist without
    /// being active on this host.
    /// </summary>
    internal static bool ShouldExist(DiskDefinition disk, StorageStatusReport report) =>
        report.Storages.IsEmpty || report.Storages.Any(storage =>
            storage.Node == report.AnsweredBy && storage.Storage == disk.Storage && storage.IsAvailable == true
            && Enum.TryParse<StorageType>(storage.Type, ignoreCase: true, out var type)
            && new StorageDefinition(storage.Storage, type, "", storage.IsShared).HasFiles);

    internal static string Text(ResourceDefinition guest, DiskUse missing, NodeName node)
    {
        var path = missing.Identity.Path!;
        var directory = Path.GetDirectoryName(path)!;
        var near = Directory.Exists(directory)
            ? Spelling.Nearest(
                Path.GetFileName(path), Directory.EnumerateFiles(directory).Select(file => Path.GetFileName(file)))
            : null;
        var right = near is null ? "RIGHT-FILE" : Path.Combine(directory, near);
        // --disk replaces all of the guest's disks, and cannot express everything that a --from file can.
        var fitsDiskOption = guest.Disks.Contains(missing.Disk)
            && guest.Disks.All(disk => disk == Input.Disk($"{disk.Storage}:{disk.Path}"));
        var disks = fitsDiskOption
            ? string.Join(' ', guest.Disks.Select(disk =>
                $"--disk {disk.Storage}:{(disk == missing.Disk ? right : disk.Path)}"))
            : "--from FILE";
        return $"""
            WARNING: {guest.Id} cannot start: there is no {path} on {node}.{(near is null ? "" : $" Did you mean {near}?")}
              use another disk:  akkaha set {guest.Id} {disks}
              or create it:      qemu-img create -f {missing.Disk.Format.Word()} {path} 32G
              then, if in error: akkaha clear {guest.Id}
            """;
    }

    private static bool IsMissing(string path)
    {
        try
        {
            File.GetAttributes(path);
            return false;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The file may exist, but be inaccessible to this user.
            return false;
        }
    }
}
