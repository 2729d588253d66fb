using System.Net;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Fencing.Hold;

/// <summary>An NFS server whose traffic the <see cref="StorageFilter"/> can recognize.</summary>
internal sealed record NfsServer(IPAddress Address, int Port)
{
    /// <summary>The server of a mount; null if it is not NFS over TCP, or its traffic cannot be recognized.</summary>
    public static NfsServer? Of(string type, IReadOnlyList<string> options)
    {
        if (type is not ("nfs" or "nfs4") || NfsMount.Of(options) is not { Server: { } server } mount)
            return null;
        // NFSv3 asks rpcbind for the port, and the mount table does not show the answer.
        var hasPort = mount.Version != "3" || options.Any(option => option.StartsWith("port=", StringComparison.Ordinal));
        var isRecognized = (hasPort || !options.Contains("noresvport")) && !options.Contains(ParallelNfs.Option);
        return isRecognized && options.Any(option => option is "proto=tcp" or "proto=tcp6")
            ? new(server.Address, server.Port)
            : null;
    }

    /// <summary>The server of a file of this host. It touches no storage.</summary>
    public static NfsServer? Of(string path) =>
        MountEntry.Holding(path, HoldCheck.MountsOf("self")) is { } on ? Of(on.Mount.Type, on.Options) : null;
}
