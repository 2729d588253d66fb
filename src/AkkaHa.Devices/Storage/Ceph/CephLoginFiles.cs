using System.Security.Cryptography;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>Detects a new key. Reading the files may hang, since Proxmox keeps them on pmxcfs.</summary>
internal static class CephLoginFiles
{
    /// <summary>A hash of the keys that a new login would find; null if there are none to read right now.</summary>
    public static string? Fingerprint(CephConnection connection)
    {
        // Ceph has already expanded the variables in its list of default keyrings.
        var files = $"{connection.Option("keyring")},{connection.Option("keyfile")}"
            .Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var keys = BestEffort.Read(() => files.Where(File.Exists).SelectMany(File.ReadAllBytes).ToArray());
        return keys is { Length: > 0 } ? Convert.ToHexString(SHA256.HashData(keys)) : null;
    }
}
