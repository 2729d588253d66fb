using System.ComponentModel;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage;

/// <summary>Creates, replaces and reads a test owner record, as a start would.</summary>
internal sealed class RecordCheck(StorageDefinition keeper, NodeName node, TimeProvider time)
{
    private readonly DeviceThread _thread = new($"storage {keeper.Name}", abandonedLimit: 1);
    private readonly IRecordStore _store = IRecordStore.Of(keeper);

    // 'node check' may run beside the daemon.
    private readonly string _name = $"check-{node}-{Path.GetFileNameWithoutExtension(Path.GetRandomFileName())}";

    public StorageDefinition Keeper => keeper;

    /// <summary>The check for a storage; null if its guests have no owner records.</summary>
    public static RecordCheck? For(
        StorageDefinition storage, IEnumerable<StorageDefinition> storages, NodeName node, TimeProvider time) =>
        storage.RecordKeeperAmong(storages) is { } keeper ? new RecordCheck(keeper, node, time) : null;

    /// <summary>Why a start would fail; null if it would not.</summary>
    public async Task<string?> ProblemAsync(TimeSpan deadline, CancellationToken cancellationToken = default)
    {
        try
        {
            await _thread.RunAsync(Run, deadline, time, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (IOException e) when (e.HResult is LibC.ENoSpc or LibC.EDQuot)
        {
            // A failover needs no new record: it overwrites those that the guest already has.
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException or Win32Exception)
        {
            return $"owner records do not work on {keeper.Name} ({keeper.Ceph?.PoolSpec ?? keeper.Path}): "
                + e.Message.TrimEnd('.');
        }
    }

    private bool Run()
    {
        using var access = _store.Enter();
        foreach (var step in (string[])["created", "replaced"])
        {
            var text = $"A storage check of {node} has {step} this record. It can be deleted.\n";
            if (!_store.TryUpdate(_name, _ => text))
                throw new IOException($"{_store.Describe(_name)} cannot be {step}");
            if (_store.Read(_name)?.TrimEnd('\n') != text.TrimEnd('\n'))
                throw new IOException($"{_store.Describe(_name)} differs from what was written");
        }

        _store.Delete(_name);
        return true;
    }
}
