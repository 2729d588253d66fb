using AkkaHa.Devices.Hypervisors.Libvirt.Domains;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// Notices the moment from which libvirt never resumes the source of a migration: it records the phase
/// <c>confirm3</c> in the domain's status file, and ends the source even if it is restarted then. Its events and
/// <c>virsh migrate</c> tell of that only after QEMU has exited, which takes seconds for a large guest.
/// </summary>
internal sealed class SourceWatch : IDisposable
{
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _confirming = new();
    private readonly Action? _onLeft;
    private readonly FileSystemWatcher? _watcher;

    /// <param name="files">Where libvirt keeps the file.</param>
    /// <param name="domain">The domain's name.</param>
    /// <param name="onLeft">Called once, on any thread.</param>
    public SourceWatch(LibvirtFiles files, string domain, Action? onLeft)
    {
        _onLeft = onLeft;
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
            // The end of 'virsh migrate' tells the same, only later.
        }
    }

    /// <summary>Completes when the source has left.</summary>
    public Task Left => _left.Task;

    /// <summary>Whether the lines of a status file show that phase. The domain's own XML, which follows, is not read.</summary>
    public static bool IsConfirmed(IEnumerable<string> lines) => lines
        .TakeWhile(line => !line.StartsWith("  <domain ", StringComparison.Ordinal))
        .Any(line => line.StartsWith("  <job ", StringComparison.Ordinal)
            && line.Contains(" async='migration out' phase='confirm3'", StringComparison.Ordinal));

    /// <summary>The source has left.</summary>
    public void Confirm()
    {
        lock (_confirming)
        {
            if (Left.IsCompleted)
                return;
            _onLeft?.Invoke();
            _left.SetResult();
        }
    }

    /// <summary>After this no confirmation comes from the file, and <see cref="Left"/> is final.</summary>
    public void Dispose()
    {
        _watcher?.Dispose();
        lock (_confirming)
            _left.TrySetCanceled();
    }

    private void Read(string? file)
    {
        try
        {
            if (file is not null && IsConfirmed(File.ReadLines(file)))
                Confirm();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // libvirt has finished and removed it.
        }
    }
}
