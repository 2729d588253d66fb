using System.Collections.Immutable;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Rehearsals;

/// <summary>A node's means to rehearse. It outlives the actor system.</summary>
internal interface IRehearsalHost
{
    /// <summary>Runs a job, and cleans up after it. An export lasts until it is cancelled or must yield.</summary>
    Task<RehearsalOutcome> RunAsync(
        RehearsalJob job, VmDefinition guest, Action<DiskExport> onExported, CancellationToken cancellationToken);

    /// <exception cref="IOException">This node does not have it.</exception>
    Task<byte[]> ScreenshotAsync(RehearsalId id);
}

/// <summary>A driver that can create a throwaway copy of a guest.</summary>
internal interface IRehearsalDriver
{
    /// <summary>Whether its exports go from node to node, instead of through the storage.</summary>
    bool NeedsTunnel => true;

    /// <summary>Creates the copy, and boots it unless <paramref name="boot"/> is null.</summary>
    /// <exception cref="IOException">The rehearsal could not run, through no fault of the guest.</exception>
    Task<RehearsalOutcome> RunCopyAsync(VmDefinition guest, Workspace workspace, CopyBoot? boot);

    /// <summary>Exports a running guest's disks until the workspace ends.</summary>
    /// <exception cref="IOException">They cannot be exported.</exception>
    Task<LocalExport> ExportAsync(VmDefinition guest, Workspace workspace) =>
        throw new IOException("its driver cannot export the disks of a running guest");
}

/// <summary>What a driver needs to boot a copy.</summary>
internal sealed record CopyBoot(
    DiskExport Disks, Func<DiskTunnel> Tunnel, TimeSpan Timeout, Action<byte[]> SaveScreenshot);

/// <summary>A <see cref="DiskExport"/> as its own host reaches it; without a socket, the storage has it.</summary>
internal sealed record LocalExport(string? Socket, ImmutableSortedDictionary<string, long> Sizes, bool HasAgent);

/// <summary>The keys below <c>akkaha.rehearsal</c>.</summary>
internal sealed record RehearsalSettings(string Directory = "/var/tmp", long ReserveBytes = 8L << 30);
