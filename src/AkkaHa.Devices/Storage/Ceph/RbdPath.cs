using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>Combines QEMU's name of an RBD image with the settings of its storage. The name's options win.</summary>
internal static class RbdPath
{
    public const string Prefix = "rbd:";

    /// <summary>The image that a disk's path names; null for a snapshot or any other kind of disk.</summary>
    /// <param name="path">The disk's path.</param>
    /// <param name="storage">The name of its storage; empty if it is not known.</param>
    /// <param name="storages">The storages of this node.</param>
    public static RbdImage? Resolve(string path, string storage, IEnumerable<StorageDefinition> storages)
    {
        if (Parse(path) is not { Snapshot: "" } name)
            return null;
        var settings = SettingsOf(name, storage, storages);
        var access = new CephAccess(name.Pool)
        {
            Namespace = name.Namespace,
            Monitors = name.Option("mon_host") ?? settings?.Monitors,
            User = name.Option("id") ?? settings?.User,
            Keyring = name.Option("keyring") ?? settings?.Keyring,
            ConfigFile = name.Option("conf") ?? settings?.ConfigFile,
        };
        return new RbdImage(access, name.Image);
    }

    /// <summary>The path with the options that QEMU needs to log in. Any other kind of path is unchanged.</summary>
    internal static string WithLogin(string path, string storage, IEnumerable<StorageDefinition> storages)
    {
        if (Parse(path) is not { } name || SettingsOf(name, storage, storages) is not { } settings)
            return path;
        return path + Option("id", settings.User) + Option("conf", settings.ConfigFile)
            + Option("mon_host", settings.Monitors) + Option("keyring", settings.Keyring);

        string Option(string key, string? value) =>
            value is null || name.Option(key) is not null ? "" : $":{key}={Escape(value)}";
    }

    internal static bool IsIn(string path, CephAccess pool) => Parse(path) is { } name && IsIn(name, pool);

    private static bool IsIn(RbdName name, CephAccess pool) =>
        name.Pool == pool.Pool && name.Namespace == pool.Namespace;

    private static RbdName? Parse(string path) =>
        path.StartsWith(Prefix, StringComparison.Ordinal) ? RbdName.Parse(path[Prefix.Length..]) : null;

    private static CephAccess? SettingsOf(RbdName name, string storage, IEnumerable<StorageDefinition> storages) =>
        storages.FirstOrDefault(each => storage.Length > 0
            ? each.Name == storage
            : each.Ceph is { } pool && IsIn(name, pool))?.Ceph;

    private static string Escape(string value) =>
        value.Replace(@"\", @"\\", StringComparison.Ordinal).Replace(":", @"\:", StringComparison.Ordinal);
}
