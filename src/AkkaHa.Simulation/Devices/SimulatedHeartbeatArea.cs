using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>One machine's access to the heartbeat area of a shared storage.</summary>
internal sealed class SimulatedHeartbeatArea(Machine machine, Coroutines process, string storage) : IHeartbeatArea
{
    /// <summary>The storage that holds a disk of every guest.</summary>
    public const string First = "shared";

    /// <summary>A storage that guests need not use.</summary>
    public const string Second = "second";

    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(500);

    private readonly Core.Model.Boot _boot = machine.Boot;

    public string Storage => storage;

    private Dictionary<string, byte[]> Areas => machine.World.HeartbeatAreas;

    private StorageState State => !machine.IsOn || machine.Boot != _boot ? StorageState.Failing
        : storage == First ? machine.Storage : machine.SecondStorage;

    private StorageState WriteState => State == StorageState.Healthy ? machine.HeartbeatWrites : State;

    private HeartbeatDisk? Disk => storage == First && machine.World.HeartbeatLun is { } lun ? new(lun) : null;

    public Task<byte[]?> ReadAsync(Guid cluster) =>
        Call(() => State, () => Disk is { } disk ? disk.Read(cluster) : Areas.GetValueOrDefault(storage));

    public Task CreateAsync(Guid cluster, byte[] header) => Call(() => WriteState, () =>
    {
        Disk?.Create(cluster, header);
        return Disk is null && Areas.TryAdd(storage, header);
    });

    public Task WriteAsync(Guid cluster, long offset, byte[] block) => Call(() => WriteState, () =>
    {
        if (Disk is { } disk)
            disk.Write(cluster, offset, block);
        else
            WriteFile(offset, block);
        return true;
    });

    public void Close()
    {
    }

    private void WriteFile(long offset, byte[] block)
    {
        var before = Areas.GetValueOrDefault(storage) ?? throw new IOException("no such file");
        var after = new byte[Math.Max(before.Length, offset + block.Length)];
        before.CopyTo(after, 0);
        block.CopyTo(after, offset);
        Areas[storage] = after;
    }

    private Task<T> Call<T>(Func<StorageState> state, Func<T> work) => process.Run(async () =>
    {
        while (state() == StorageState.Hanging)
            await process.Delay(Retry);
        var result = state() == StorageState.Healthy ? work() : throw new IOException("input/output error");
        await process.Delay(Latency);
        return result;
    });
}

/// <summary>The freeze file of a simulated machine.</summary>
internal sealed class SimulatedFreezeStore : IFreezeStore
{
    private SavedFreeze? _saved;

    public SavedFreeze? Load() => _saved;

    public bool Save(SavedFreeze saved)
    {
        _saved = saved.State.Permit is null ? null : saved;
        return true;
    }

    public void Clear() => _saved = null;
}
