namespace AkkaHa.Devices.Storage.San;

/// <summary>Finds the multipath devices that carry a storage.</summary>
internal static class SanDevices
{
    /// <param name="storage">A storage on this host's block devices.</param>
    /// <param name="group">Its volume group, if it is one.</param>
    public static List<BlockDevice> MultipathBelow(StorageDefinition storage, VolumeGroup? group)
    {
        var paths = group?.PhysicalVolumes
            ?? (Directory.Exists(storage.Path) ? Directory.GetFileSystemEntries(storage.Path) : [storage.Path]);
        return
        [
            .. paths.Select(BlockDevice.At).SelectMany(device => device?.Stack ?? [])
                .Where(device => device.IsMultipath).Distinct(),
        ];
    }
}
