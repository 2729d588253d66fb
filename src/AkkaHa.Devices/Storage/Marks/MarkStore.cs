using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage.Heartbeats;

namespace AkkaHa.Devices.Storage.Marks;

/// <summary>Keeps each node's marks in one block with a checksum, which only that node writes.</summary>
/// <remarks>
/// This is no part of the storage's probe: a dead client can block a file that other nodes use too, and the storage
/// must not count as down for that.
/// </remarks>
internal sealed class MarkStore(string memoryFile, TimeProvider time) : IMarkStore
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    // Every node saves all marks, so the others make up for a lost file.
    private readonly SavedMarks _saved = new(
        HintFile.Read(memoryFile), text => HintFile.OverwriteAsync(memoryFile, text), () => time.GetElapsedTime(0));

    private readonly MountThreads _threads = new();

    public MarkMemory Memory { get => _saved.Memory; set => _saved.Save(value); }

    public async Task<MarkReading> AccessAsync(StorageDefinition storage, MarkAccess access) =>
        await _threads.Of(storage).RunAsync(() => Access(storage, access), Timeout, time).ConfigureAwait(false);

    /// <summary>The marks in a block; null if it is damaged.</summary>
    internal static ImmutableList<Mark>? Parse(byte[] block, NodeName node)
    {
        if (block.Length != HeartbeatFormat.BlockSize)
            return block.Length == 0 ? [] : null;
        using var reader = HeartbeatFormat.Body(block, 0);
        return reader?.GetAll(() => new Mark(new MarkSeries(node, reader.ReadInt64()), reader.ReadInt64()))
            .Take(MarkView.KeptSeries).ToImmutableList();
    }

    private static byte[] Format(ImmutableList<Mark> marks) => HeartbeatFormat.Block(writer => writer.PutAll(
        marks,
        mark =>
        {
            writer.Write(mark.Series.Number);
            writer.Write(mark.Count);
        }));

    private static MarkReading Access(StorageDefinition storage, MarkAccess access)
    {
        using var owner = storage.Ceph is null ? ShareOwner.ForRecords(storage.Path) : null;
        // Several storages may share a directory or a pool, and each has its own series.
        var name = $"marks-{access.Cluster}.{Uri.EscapeDataString(storage.Name)}";
        IMarkBlocks blocks = storage.Ceph is { } pool
            ? new CephMarkBlocks(pool, name)
            : FileMarkBlocks.Open(storage, name);
        ImmutableList<Mark>? own = null;
        var error = "";
        try
        {
            if (access.Advance is { } advance)
                blocks.Update(access.Self, stored => Format(own = advance(Parse(stored, access.Self) ?? [])));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full storage can still prove that it has the other nodes' writes.
            (own, error) = (null, e.Message.TrimEnd('.'));
        }

        return new MarkReading([.. access.Nodes.SelectMany(MarksOf)], own?[^1], error);

        // A read that overlaps a write may be torn.
        ImmutableList<Mark> MarksOf(NodeName node) => (node == access.Self ? own : null)
            ?? Parse(blocks.Read(node), node) ?? Parse(blocks.Read(node), node) ?? [];
    }
}
