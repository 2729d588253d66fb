using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Devices.Storage.San;

namespace AkkaHa.Simulation.Devices;

/// <summary>A LUN that was formatted as a heartbeat disk.</summary>
internal sealed class SimulatedLun : IDiskBlocks
{
    private readonly byte[] _bytes = new byte[HeartbeatDisk.Size];

    public SimulatedLun() => new HeartbeatDisk(this).Format();

    public string Path => "/dev/heartbeat";

    public bool HasArea => _bytes.AsSpan(HeartbeatFormat.BlockSize).ContainsAnyExcept((byte)0);

    public void Read(long offset, Span<byte> buffer) => _bytes.AsSpan((int)offset, buffer.Length).CopyTo(buffer);

    public void Write(long offset, ReadOnlySpan<byte> bytes) => bytes.CopyTo(_bytes.AsSpan((int)offset));
}
