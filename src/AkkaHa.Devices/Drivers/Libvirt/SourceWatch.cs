using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Detects the point after which libvirt never resumes a migration's source. libvirt records the phase <c>confirm3</c>
/// in the domain's status file, and from then on stops the source even if libvirt restarts. Its events and <c>virsh
/// migrate</c> report that only after QEMU has exited, which takes seconds for a large guest.
/// </summary>
internal sealed class SourceWatch : IDisposable
{
    private readonly TaskCompletionSource _migratedAway = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _confirming = new();
    private readonly Action? _onMigratedAway;
    private readonly FileSystemWatcher? _watcher;

    /// <summary>Starts watching. <paramref name="onMigratedAway"/> is called once, on any thread.</summary>
    public SourceWatch(LibvirtFiles files, string domain, Action? onMigratedAway)
    {
        _onMigratedAway = onMigratedAway;
        try
        {
            var file = files.Local(files.Status(domain));
            _watcher = new FileSystemWatcher(Path.GetDirectoryName(file)!) { NotifyFilter = NotifyFilters.FileName };
            // libvirt replaces the file for each change.
            _watcher.Renamed += (_, renamed) => Read(renamed.Name == Path.GetFileName(file) ? file : null);
            _watcher.EnableRaisingEvents = true;
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            // The exit of 'virsh migrate' reports the same, only later.
        }
    }

    public Task MigratedAway => _migratedAway.Task;

    /// <summary>Whether a status file shows that phase. The domain XML that follows is not read.</summary>
    public static bool IsConfirmed(IEnumerable<string> lines) => lines
        .TakeWhile(line => !line.StartsWith("  <domain ", StringComparison.Ordinal))
        .Any(line => line.StartsWith("  <job ", StringComparison.Ordinal)
            && line.Contains(" async='migration out' phase='confirm3'", StringComparison.Ordinal));

    public void Confirm()
    {
        lock (_confirming)
        {
            if (MigratedAway.IsCompleted)
                return;
            _onMigratedAway?.Invoke();
            _migratedAway.SetResult();
        }
    }

    /// <summary>Stops watching the file. <see cref="MigratedAway"/> is final afterwards.</summary>
    public void Dispose()
    {
        _watcher?.Dispose();
        lock (_confirming)
            _migratedAway.TrySetCanceled();
    }

    private void Read(string? file)
    {
        // libvirt removes the file when it has finished.
        if (file is not null && BestEffort.Read(() => IsConfirmed(File.ReadLines(file))))
            Confirm();
    }
}
