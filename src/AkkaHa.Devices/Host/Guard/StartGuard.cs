using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Host.Guard;

/// <summary>A start, as a platform's hook sees it.</summary>
/// <param name="Name">The guest's name on the platform; usable as a file name.</param>
/// <param name="Uuid">The guest's UUID.</param>
/// <param name="Disks">The disks that it will write.</param>
/// <param name="Starter">The process that carries out the start.</param>
/// <param name="IsMigration">Whether the guest arrives by live migration.</param>
internal sealed record StartAttempt(string Name, Guid Uuid, IReadOnlyList<string> Disks, int Starter, bool IsMigration)
{
    /// <summary>Whether a backup spawns it paused, which does not change its requested state.</summary>
    public bool IsBackup { get; init; }

    /// <summary>Whether it loads saved memory.</summary>
    public bool IsRestore { get; init; }
}

/// <summary>The platform-independent part of a hook. It never calls the hypervisor.</summary>
internal static class StartGuard
{
    /// <summary>Returns why the start must not go ahead, or null if it may.</summary>
    public static async Task<string?> CheckAsync(GuardFiles files, StartAttempt attempt)
    {
        var list = files.ReadList();
        if (list.Find(entry => entry.Uuid == attempt.Uuid) is not { } guest)
            return DiskRefusal(list, attempt);
        var unlisted = attempt.IsMigration ? [] : attempt.Disks.Where(disk => !IsOf(guest, disk)).ToList();
        // Saved memory includes hot-plugged disks. No process held them meanwhile, so their own guest may have started.
        if (attempt.IsRestore && DiskRefusal(list, attempt with { Disks = unlisted }) is { } refusal)
            return refusal;

        // Recorded before asking: every scan that follows the permit, or the end of the lease, must see this start.
        var pending = new PendingStarts(files.RunDirectory);
        pending.Add(attempt.Name, guest, attempt.Starter);
        var kind = attempt switch
        {
            { IsBackup: true } => GuardSocket.Backup,
            { IsMigration: true } => GuardSocket.Migrate,
            { IsRestore: true } => GuardSocket.Restore,
            _ => GuardSocket.Start,
        };
        // The list may be seconds old, so the CRM judges these disks.
        var borrowed = Owners(list, unlisted).Select(owned => Uri.EscapeDataString(owned.Listed)).Distinct();
        var request = string.Join(' ', borrowed.Prepend($"{kind} {guest.Id}"));
        if (await GuardSocket.AskAsync(files.Socket, request).ConfigureAwait(false) is not { } reason)
            return null;
        pending.Remove(attempt.Name);
        return $"AkkaHa manages {attempt.Name} as {guest.Id} and refuses to run it here. {reason}";
    }

    private static bool IsOf(GuardEntry guest, string disk) =>
        guest.Disks.Contains(disk) || Owners([guest], [disk]).Any();

    private static string? DiskRefusal(IReadOnlyList<GuardEntry> list, StartAttempt attempt) => (
        from owned in Owners(list, attempt.Disks)
        select $"AkkaHa refuses to start {attempt.Name}: its disk {owned.Disk} belongs to the managed guest "
            + $"{owned.Guest}. Use a copy of the disk, or release it: akkaha remove {owned.Guest}").FirstOrDefault();

    // For managed disks only device links are resolved: a hung share must not block a guest that does not use it.
    private static IEnumerable<(string Disk, ResourceId Guest, string Listed)> Owners(
        IReadOnlyList<GuardEntry> list, IEnumerable<string> disks) =>
        from disk in disks
        from written in Identities(disk, LibC.RealPath(disk) ?? disk)
        from guest in list
        from listed in guest.Disks
        where Identities(listed, OpenFile.Resolved(listed)).Any(written.ClashesWith)
        select (disk, guest.Id, listed);

    private static IEnumerable<DiskIdentity> Identities(params string[] names) =>
        names.Distinct().SelectMany(name => DiskNames.Read("", name));
}
