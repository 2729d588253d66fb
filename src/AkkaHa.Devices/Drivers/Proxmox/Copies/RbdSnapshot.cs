using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;

namespace AkkaHa.Devices.Drivers.Proxmox.Copies;

/// <summary>
/// A view of one volume on Ceph. It is taken beside Proxmox: <c>qm snapshot</c> would lock the guest and freeze its
/// file systems, and a block job in its QEMU would make a backup fail.
/// </summary>
internal sealed class RbdSnapshot
{
    private const string Name = "akkaha-rehearsal";

    private readonly string _spec;
    private readonly string[] _login;

    /// <exception cref="IOException">The volume is not on Ceph.</exception>
    public RbdSnapshot(GuestVolume volume, IReadOnlyList<StorageDefinition> storages)
    {
        if (volume.Storage is not { Type: "rbd" } storage
            || RbdPath.Resolve(storage.PathOf(volume.Image), storage.Name, storages) is not { } image)
            throw new IOException($"its {volume.Key} is not on Ceph RBD, and no other storage can show a running disk");
        var access = image.Access;
        _spec = $"{image}@{Name}";
        _login =
        [
            .. Option("--conf", access.ConfigFile), .. Option("--id", access.User),
            .. Option("--keyring", access.Keyring), .. Option("-m", access.Monitors),
        ];
        Path = RbdPath.WithLogin(RbdPath.Prefix + _spec, storage.Name, storages);

        static string[] Option(string name, string? value) => value is null ? [] : [name, value];
    }

    /// <summary>The name by which QEMU opens it. A snapshot is always read-only.</summary>
    public string Path { get; }

    /// <summary>Takes it, for as long as the workspace lasts.</summary>
    public async Task CreateAsync(Workspace workspace)
    {
        try
        {
            await RunAsync(workspace, "create").ConfigureAwait(false);
        }
        catch (IOException)
        {
            // A node that lost power during a rehearsal has left one.
            await RunAsync(workspace, "rm").ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await RunAsync(workspace, "create").ConfigureAwait(false);
        }
    }

    /// <summary>The shell command that removes it.</summary>
    public string Removal => $"timeout 60 rbd {string.Join(' ', Arguments("rm").Select(GuardFiles.Quoted))}";

    private Task RunAsync(Workspace workspace, string verb) => workspace.RequireAsync("rbd", Arguments(verb));

    private string[] Arguments(string verb) => [.. _login, "snap", verb, "--no-progress", _spec];
}
