using AkkaHa.Core.Node;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Marks;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>One daemon's access to the marks on the storage that its machine has mounted.</summary>
internal sealed class SimulatedMarkStore(Machine machine, Coroutines process) : IMarkStore
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(3);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(500);

    private readonly SavedMarks _saved = new(
        machine.SavedMarks, text => Task.FromResult(machine.SavedMarks = text), () => machine.World.Elapsed);

    public MarkMemory Memory { get => _saved.Memory; set => _saved.Save(value); }

    public Task<MarkReading> AccessAsync(StorageDefinition storage, MarkAccess access) => process.Run(async () =>
    {
        await process.Delay(Latency);
        while (machine.Storage == StorageState.Hanging)
            await process.Delay(Retry);
        if (machine.Storage == StorageState.Failing)
            throw new IOException("input/output error");
        var (marks, own) = (machine.Mounted.Marks, (access.Cluster, access.Self));
        if (access.Advance is { } advance)
            marks[own] = advance(marks.GetValueOrDefault(own, []));
        return new MarkReading(
            [.. access.Nodes.SelectMany(node => marks.GetValueOrDefault((access.Cluster, node), []))],
            access.Advance is null ? null : marks[own][^1]);
    });
}
