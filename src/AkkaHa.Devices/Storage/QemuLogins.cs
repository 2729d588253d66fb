using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Iscsi;

namespace AkkaHa.Devices.Storage;

/// <summary>
/// Passes a storage's login to QEMU at each start, so that no guest's definition contains it. Secrets stay in files.
/// </summary>
internal sealed class QemuLogins(IReadOnlyCollection<StorageDefinition> storages, string runDirectory)
{
    private readonly Lock _writing = new();

    /// <summary>The <c>file</c> options of a <c>-drive</c>. Adds the objects that they need to the arguments.</summary>
    public string FileOptions(VmDisk disk, List<string> arguments)
    {
        var path = RbdPath.WithLogin(disk.Path, disk.Storage, storages);
        var file = "file=" + path.Replace(",", ",,", StringComparison.Ordinal);
        var storage = storages.OrderBy(each => each.Name != disk.Storage)
            .FirstOrDefault(each => each.Iscsi is not null && each.HasRemoteDisk(path));
        if (storage?.Iscsi is not { } target)
            return file;
        var secretId = FormattableString.Invariant($"chap{arguments.Count}");
        if (target.PasswordFile is { } passwordFile)
        {
            // QEMU would take the line break at the end of the administrator's file for part of the secret.
            var copy = Path.Combine(runDirectory, $"storage-{Uri.EscapeDataString(storage.Name)}.chap");
            lock (_writing)
                AtomicFile.Write(copy, SecretFile.Read(passwordFile));
            arguments.AddRange(["-object", $"secret,id={secretId}{IscsiAccess.Option("file", copy)}"]);
        }

        return file + target.LoginOptions("file.", secretId);
    }
}
