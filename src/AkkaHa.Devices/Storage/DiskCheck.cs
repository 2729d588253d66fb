using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>Checks a guest's disks for damage after two instances may have written them.</summary>
internal interface IDiskCheck
{
    /// <summary>Checks every disk; changes nothing.</summary>
    /// <returns>The findings, as a sentence.</returns>
    Task<string> CheckAsync(ResourceDefinition guest);
}

/// <summary>
/// Checks images with <c>qemu-img check</c>. It takes no lock, so that a guest can start meanwhile. A sound image can
/// look damaged while it is being written, so an image in use gets no verdict.
/// </summary>
/// <param name="tools">Runs it.</param>
/// <param name="timeout">How long it may take for one disk.</param>
internal sealed class DiskCheck(IToolRunner tools, TimeSpan timeout) : IDiskCheck
{
    // Exit codes of 'qemu-img check', from its manual page.
    private const int Corrupt = 2;
    private const int Leaks = 3;

    /// <inheritdoc />
    public async Task<string> CheckAsync(ResourceDefinition guest)
    {
        var found = new List<string>();
        foreach (var disk in guest.AllDisks)
            found.Add($"{disk.Path} {await CheckDiskAsync(disk).ConfigureAwait(false)}");
        return found.Count == 0 ? $"{guest.Id} has no disks" : $"the disks of {guest.Id}: {string.Join("; ", found)}";
    }

    private async Task<string> CheckDiskAsync(DiskDefinition disk)
    {
        if (disk.Format == DiskFormat.Raw)
            return "is raw and cannot be checked here; run a file system check in the guest";
        try
        {
            var format = disk.Format == DiskFormat.Vmdk ? "vmdk" : "qcow2";
            var result = await IsWrittenAsync(disk.Path, format).ConfigureAwait(false)
                ? null
                : await tools
                    .RunAsync(new ToolCommand("qemu-img", ["check", "--force-share", "-f", format, disk.Path], timeout))
                    .ConfigureAwait(false);
            return result switch
            {
                null => InUse(disk.Path, format),
                { TimedOut: false } when await IsWrittenAsync(disk.Path, format).ConfigureAwait(false) =>
                    InUse(disk.Path, format),
                { TimedOut: true } =>
                    FormattableString.Invariant($"could not be checked within {timeout.TotalSeconds:0.#} s"),
                { Succeeded: true } => "has no errors",
                // On NFS a running guest may hold no lock.
                { Exit.Code: Corrupt } when NfsMount.Of(disk.Path) is not null =>
                    $"is DAMAGED or in use; run 'qemu-img check -f {format} {disk.Path}' once the guest is stopped",
                { Exit.Code: Corrupt } =>
                    "is DAMAGED; restore it from a backup, or try 'qemu-img check -r all' on a copy while the guest is stopped",
                { Exit.Code: Leaks } => "has leaked clusters but no corruption",
                _ => $"could not be checked: {result.LastWords}",
            };
        }
        catch (ToolMissingException missing)
        {
            return $"could not be checked: {missing.Message}";
        }
    }

    private static string InUse(string path, string format) =>
        "is in use by a running guest and cannot be checked reliably; "
        + $"run 'qemu-img check -f {format} {path}' once the guest is stopped";

    // Without --force-share, qemu-img refuses a write-locked image with "Is another process using the image?".
    private async Task<bool> IsWrittenAsync(string path, string format)
    {
        var opened = await tools.RunAsync(new ToolCommand("qemu-img", ["info", "-f", format, path], timeout))
            .ConfigureAwait(false);
        return !opened.Succeeded && opened.LastWords.Contains("another process", StringComparison.Ordinal);
    }
}
