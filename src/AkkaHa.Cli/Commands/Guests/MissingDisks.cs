using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands;

/// <summary>
/// Warns of a guest's disks that are not there, as a mistyped name: the guest is HA's all the same, since somebody may make the disk afterwards. The nodes say
/// which storages are reached, and this command looks for the files itself, if it runs on the node that it speaks to.
/// </summary>
internal static class MissingDisks
{
    // A storage that hangs holds up nobody.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Looks, and writes to standard error what is missing or badly named, and what to type.</summary>
    public static async Task Tell(OperatorClient client, NodeEndpoint endpoint, ResourceId id)
    {
        try
        {
            var guest = (await client.Resources(endpoint, id).ConfigureAwait(false)).Resources[0];
            foreach (var warning in CountedDevices.Warnings(guest.Definition))
                await Console.Error.WriteLineAsync(warning).ConfigureAwait(false);
            if (!endpoint.IsThisHost)
                return;
            var missing = await new DeviceThread("disks").RunAsync(() => Of(guest.Definition), Patience, SystemClock.Instance).ConfigureAwait(false);
            if (missing.Count == 0)
                return;
            var storages = await client.Ask(endpoint, StorageStatusRequest.Instance).ConfigureAwait(false);
            foreach (var disk in missing.Where(use => ShouldBeThere(use.Disk, storages)))
                await Console.Error.WriteLineAsync(Text(guest.Definition, disk, storages.AnsweredBy)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperatorException or TimeoutException)
        {
            // The guest was added, and that is what was asked for. If it cannot start, its status says why.
        }
    }

    /// <summary>The disks that are files or devices, and are not there. What lies behind a server is none of these.</summary>
    internal static IReadOnlyList<DiskUse> Of(ResourceDefinition guest) =>
        [.. DiskUse.Of(guest).Where(use => use.Identity.Path is { } path && path.StartsWith('/') && IsMissing(path))];

    /// <summary>Whether the node that answers reaches the storage, and its disks are files: a volume can be there and not be active on this host.</summary>
    internal static bool ShouldBeThere(DiskDefinition disk, StorageStatusReport report) =>
        report.Storages.IsEmpty || report.Storages.Any(storage => storage.Node == report.AnsweredBy && storage.Storage == disk.Storage && storage.IsAvailable == true
            && Enum.TryParse<StorageType>(storage.Type, ignoreCase: true, out var type) && new StorageDefinition(storage.Storage, type, "", storage.IsShared).HasFiles);

    /// <summary>What is wrong, and what to type.</summary>
    internal static string Text(ResourceDefinition guest, DiskUse missing, NodeName node)
    {
        var path = missing.Identity.Path!;
        var folder = Path.GetDirectoryName(path)!;
        var near = Directory.Exists(folder) ? Spelling.Nearest(Path.GetFileName(path), Directory.EnumerateFiles(folder).Select(file => Path.GetFileName(file))) : null;
        var right = near is null ? "RIGHT-FILE" : Path.Combine(folder, near);
        // Disks that are given anew take the place of all that it has, and options do not say everything that a file does.
        var disks = guest.Disks.Contains(missing.Disk) && guest.Disks.All(disk => disk == Words.Disk($"{disk.Storage}:{disk.Path}"))
            ? string.Join(' ', guest.Disks.Select(disk => $"--disk {disk.Storage}:{(disk == missing.Disk ? right : disk.Path)}"))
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
            // It may be there: this user may not look.
            return false;
        }
    }
}
